import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { causeOf } from '../../../src/model/app/causes.ts';
import { changesWithin, valuePathText } from '../../../src/model/app/changes.ts';
import { RunSteps } from '../../../src/model/app/run-steps.ts';
import { type ValueWrite, valueHistoryOf } from '../../../src/model/app/value-history.ts';
import { decodeFieldName } from '../../../src/model/app/values.ts';
import { previewOf } from '../../../src/model/values/shape.ts';
import { appRuns } from '../../state/app-runs.ts';
import { cursor, trace } from '../../state/store.ts';
import type { TracedValue } from '../../state/traced-value.ts';
import { Wrapped } from '../../ui/name.tsx';
import { CauseText, PAGE_SIZE, Places, StepData, StepLink } from './cause-chain.tsx';

const valueText = (value: unknown): string => (value === undefined ? 'absent' : previewOf(value, 60));

export const tracedName = ({ path }: TracedValue): string => valuePathText(path.map(decodeFieldName));

/** The most differences that a row lists. */
const MAX_DIFFERENCES = 6;

/** The old and the new value, or the parts of them that differ. */
function Differences({ path, before, after }: Pick<ValueWrite, 'path' | 'before' | 'after'>) {
  const changes = changesWithin(path.map(decodeFieldName), before, after, MAX_DIFFERENCES);
  if (changes.every((change) => change.path.length === path.length))
    return (
      <code class="step-data">
        {valueText(before)} → <strong>{valueText(after)}</strong>
      </code>
    );
  return (
    <>
      {changes.map((change, at) => (
        <div key={at}>
          <code class="step-data">
            {valuePathText(change.path)} {change.before || 'absent'} → <strong>{change.after || 'absent'}</strong>
          </code>
        </div>
      ))}
    </>
  );
}

/** The steps that changed a value of an actor's context, the newest first. */
export function ValueChanges({ traced }: { traced: TracedValue }) {
  const { run, actor, path, clickedAt } = traced;
  void appRuns.value;
  const most = useSignal(PAGE_SIZE);
  const store = trace.value;
  const historyOf = useMemo(() => valueHistoryOf(actor, path, clickedAt), [traced, store]);
  const steps = new RunSteps(store, run);
  const { writes, initial, hasMore, isAdded } = historyOf(steps, run.end ?? store.length, most.value);
  const title = `Changes of ${tracedName(traced)}`;
  return (
    <section class="value-changes" aria-label={title}>
      <h2>
        <Wrapped text={title} />
      </h2>
      <ol class="step-list">
        {writes.map(({ step, places, ...write }, at) => (
          <li
            key={`${step.index} ${writes[at - 1]?.step === step && at}`}
            class={step.index < cursor.value ? '' : 'later'}
          >
            <Differences {...write} />
            {write.isUncertain && <div class="hint">Written; hidden or omitted parts are not compared.</div>}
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
      {!hasMore && !initial && !isAdded && <p class="hint">Earlier steps are not in the trace.</p>}
      {steps.startOf(actor, clickedAt - 1)?.filtered && <p class="hint">The app's filter may omit steps.</p>}
    </section>
  );
}
