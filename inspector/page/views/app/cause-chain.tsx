import { useSignal } from '@preact/signals';
import type { ActionPlace } from '@synod/protocol/internal/trace';
import { useMemo } from 'preact/hooks';
import { type Cause, causesOf, type Origin } from '../../../src/model/app/causes.ts';
import { type AppEvent, type AppLogEntry, isAppEvent, type LoggedRun } from '../../../src/model/app/log.ts';
import { actorName, eventLabel } from '../../../src/model/app/outcome.ts';
import { RunSteps } from '../../../src/model/app/run-steps.ts';
import { formatTime } from '../../../src/model/time-text.ts';
import { selectAppEntry } from '../../state/app-events.ts';
import { timeUnit } from '../../state/narration.ts';
import { trace } from '../../state/store.ts';
import { CodeLink } from './code-link.tsx';
import { NestedValue } from './nested-value.tsx';
import { Fact } from './step-effects.tsx';
import './causes.css';

/** The number of causes or changes that are listed at first. */
export const PAGE_SIZE = 20;

const WAY_TEXTS = {
  sent: 'Sent by',
  ended: 'Result of',
  timer: 'Timer set by',
  started: 'Started by',
  called: 'Sent by an action of',
};

const ORIGIN_TEXTS = {
  outside: 'Sent by a call of send',
  root: 'Started by the app',
  unknown: 'The trace does not have the cause',
};

export const StepLink = ({ step }: { step: AppLogEntry }) => (
  <button type="button" class="text-link" onClick={() => selectAppEntry(step)}>
    {actorName(step.actor)} on {isAppEvent(step) ? eventLabel(step) : 'its start'},{' '}
    {formatTime(step.at, timeUnit.value)}
  </button>
);

export const Places = ({ places }: { places: readonly ActionPlace[] }) => (
  <>
    {places.map(({ name, kind, field, position }, at) => (
      <div key={at}>
        <CodeLink position={position} isShort />{' '}
        <span class="hint">
          {name && `${name}: `}
          {kind} {field}
        </span>
      </div>
    ))}
  </>
);

/** The payload of a step's event or the input of its actor, and the events that the step raised. */
export function StepData({ step }: { step: AppLogEntry }) {
  const store = trace.value;
  const data = useMemo(() => {
    if (step.index < store.first) return undefined;
    const record = store.peekRecord(step.index);
    const { type, ...payload } = record.type === 'receive' ? record.event : { type: '' };
    return { type, payload, input: record.type === 'spawn' ? record.startedWith : undefined };
  }, [step]);
  if (!data || step.index < store.first) return null;
  const { type, payload, input } = data;
  const types = isAppEvent(step) ? step.steps.flatMap((at) => Object(store.peekRecord(at)).event ?? []) : [];
  const raised = [...new Set(types)].filter((each) => each !== type);
  return (
    <>
      {Object.keys(payload).length > 0 && <NestedValue value={payload} />}
      {input !== undefined && <NestedValue prefix="input: " value={input} />}
      {raised.length > 0 && <div class="hint">raised {raised.join(', ')}</div>}
    </>
  );
}

export function CauseText({ cause }: { cause: Cause | Origin }) {
  const { sentFrom } = cause;
  return (
    <>
      {'origin' in cause ? (
        ORIGIN_TEXTS[cause.origin]
      ) : (
        <>
          {WAY_TEXTS[cause.way]} <StepLink step={cause.step} />
          <StepData step={cause.step} />
          <Places places={cause.places} />
        </>
      )}
      {sentFrom && (
        <div>
          <CodeLink position={sentFrom} /> {sentFrom.name && <span class="hint">in {sentFrom.name}</span>}
        </div>
      )}
    </>
  );
}

/** The steps that led to an event, the nearest first. */
export function CauseChain({ event, run }: { event: AppEvent; run: LoggedRun }) {
  const most = useSignal(PAGE_SIZE);
  const store = trace.value;
  const { causes, origin } = useMemo(() => causesOf(new RunSteps(store, run), event, most.value), [event, most.value]);
  return (
    <Fact name="Causes">
      <ol class="step-list" aria-label="Causes">
        {[...causes, ...(origin ? [origin] : [])].map((cause, at) => (
          <li key={at}>
            <CauseText cause={cause} />
          </li>
        ))}
      </ol>
      {!origin && (
        <button type="button" class="text-link" onClick={() => (most.value *= 5)}>
          Show earlier causes
        </button>
      )}
    </Fact>
  );
}
