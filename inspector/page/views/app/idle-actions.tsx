import { idleSentences } from '../../../src/model/app/idle-actions.ts';
import type { AppEvent } from '../../../src/model/app/log.ts';

/** Explains the actions of a step that had no effect. */
export function IdleActions({ event: { idleActions } }: { event: AppEvent }) {
  return idleActions?.length ? (
    <div class="outcome-card outcome-ignored" role="note">
      {idleActions.map((idle, at) => (
        <p key={at}>{idleSentences(idle)}</p>
      ))}
    </div>
  ) : null;
}

/** Marks the row of such a step, whose outcome may be cut off. */
export function IdleMark({ event: { idleActions } }: { event: AppEvent }) {
  return idleActions?.length ? (
    <span class="event-idle" role="img" aria-label="An action had no effect">
      !
    </span>
  ) : null;
}
