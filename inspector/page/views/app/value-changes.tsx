import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { causeOf } from '../../../src/model/app/causes.ts';
import { valuePathText } from '../../../src/model/app/changes.ts';
import { RunSteps } from '../../../src/model/app/run-steps.ts';
import { valueHistoryOf } from '../../../src/model/app/value-history.ts';
import { decodeFieldName } from '../../../src/model/app/values.ts';
import { previewOf } from '../../../src/model/values/shape.ts';
import { appRuns } from '../../state/app-runs.ts';
import { cursor, trace } from '../../state/store.ts';
import type { TracedValue } from '../../state/traced-value.ts';
import { Wrapped } from '../../ui/name.tsx';
import { CauseText, PAGE_SIZE, Places, StepData, StepLink } from './cause-chain.tsx';

const valueText = (value: unknown): string => (value === undefined ? 'absent' : previewOf(value, 60));

export const tracedName = ({ path }: TracedValue): string => valuePathText(path.map(decodeFieldName));

/** The steps that changed a value of an actor's context, the newest first. */
export function ValueChanges({ traced }: { traced: TracedValue }) {
  const { run, actor, path, clickedAt } = traced;
  void appRuns.value;
  const most = useSignal(PAGE_SIZE);
  const store = trace.value;
  const historyOf = useMemo(() => valueHistoryOf(actor, path), [actor, path]);
  const steps = new RunSteps(store, run);
  const moment = Math.max(clickedAt, cursor.value);
  // A later actor may have the same address.
  const successor = run.entries.find(
    (each) => each.index >= moment && each.actor === actor && store.kind(each.index) === 'spawn',
  );
  const { writes, initial, hasMore } = historyOf(steps, successor?.index ?? run.end ?? store.length, most.value);
  const title = `Changes of ${tracedName(traced)}`;
  return (
    <section class="value-changes" aria-label={title}>
      <h2>
        <Wrapped text={title} />
      </h2>
      <ol class="step-list">
        {writes.map(({ step, before, after, isUncertain, places }, at) => (
          <li
            key={`${step.index} ${writes[at - 1]?.step === step && at}`}
            class={step.index < cursor.value ? '' : 'later'}
          >
            <code class="step-data">
              {valueText(before)} → <strong>{valueText(after)}</strong>
            </code>
            {isUncertain && <div class="hint">Written; hidden or omitted parts are not compared.</div>}
            <StepLink step={step} />
            <Places places={places} />
            <StepData step={step} />
          </li>
        ))}
        {initial && (
          <li>
            <code class="step-data">
              Initially <strong>{valueText(initial.after)}</strong>
            </code>
            <Places places={initial.places} />
            <StepData step={initial.step} />
            <CauseText cause={causeOf(steps, initial.step)} />
          </li>
        )}
      </ol>
      {hasMore && (
        <button type="button" class="text-link" onClick={() => (most.value *= 5)}>
          Show earlier changes
        </button>
      )}
      {!hasMore && !initial && <p class="hint">Earlier steps are not in the trace.</p>}
      {steps.startOf(actor, moment - 1)?.filtered && <p class="hint">The app's filter may omit steps.</p>}
    </section>
  );
}
