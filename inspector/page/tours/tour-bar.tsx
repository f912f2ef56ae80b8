import { useEffect } from 'preact/hooks';
import type { TourInfo } from '../../src/model/system/tours.ts';
import { outages } from '../state/narration.ts';
import { chosenViews } from '../state/panes.ts';
import { tourStep, wantsStartPage } from '../state/tours.ts';
import { switchTour, tourActionHandler } from './actions.ts';

/** The current tour step and its button. */
export function TourBar({ tour: { id, title, steps } }: { tour: TourInfo }) {
  const step = steps[tourStep.value];
  useEffect(() => {
    if (step?.view !== undefined) chosenViews.middle.value = step.view;
    if (step?.side !== undefined) chosenViews.side.value = step.side;
  }, [id, tourStep.value]);
  if (!step) return null;
  const isLast = tourStep.value === steps.length - 1;
  const handler = tourActionHandler(step.action);
  const goOn = (): void => {
    handler?.();
    if (isLast) wantsStartPage.value = true;
    else tourStep.value++;
  };
  return (
    <section class="tour" aria-label="Tour">
      <p class="tour-place">
        <strong>{title}</strong> {tourStep.value + 1} of {steps.length}
      </p>
      <div class="tour-text" aria-live="polite">
        <p>{step.text}</p>
        {step.code !== undefined && <pre>{step.code}</pre>}
      </div>
      {!handler && <p class="tour-wait">{waitingText()}</p>}
      <button type="button" class="primary" disabled={!handler} onClick={goOn}>
        {step.button ?? (isLast ? 'More tours' : 'Continue')}
      </button>
      <button type="button" onClick={() => switchTour(undefined)}>
        End tour
      </button>
    </section>
  );
}

/** Why the button cannot be pressed yet. */
function waitingText(): string {
  const outage = outages.value.findLast(({ to }) => to === undefined);
  return outage ? `${outage.name} yet …` : 'Waiting for the run …';
}
