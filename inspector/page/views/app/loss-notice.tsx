import { describeLoss } from '../../../src/model/app/loss.ts';
import { appEventLoss } from '../../state/app-events.ts';

/** Says that the list of events does not cover the whole run. */
export function LossNotice() {
  const loss = appEventLoss.value;
  return loss ? (
    <p class="event-loss">{describeLoss(loss)} The counts and the search cover only the kept events.</p>
  ) : null;
}
