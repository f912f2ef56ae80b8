import { signal } from '@preact/signals';
import type { TraceRecord } from '@synod/protocol';
import type { AppEvent, LoggedRun } from '../../../src/model/app/log.ts';
import { replayTest } from '../../../src/model/app/replay-test.ts';
import { resendObstacleOf } from '../../../src/model/app/resend.ts';
import { ACCEPTS_EVENTS_FIELD } from '../../../src/model/system/facts.ts';
import { mainViolation } from '../../../src/model/system/verdicts.ts';
import { isRunConnected } from '../../state/app-runs.ts';
import { sendEvent } from '../../state/connection.ts';
import { canPerformActions, finalSystem, follow, notice, recording, trace } from '../../state/store.ts';
import { verdicts } from '../../state/verdicts.ts';
import { CopyButton } from '../../ui/copy-button.tsx';

/** The warnings of the test that was copied last. */
const copied = signal<{ readonly event: AppEvent; readonly warnings: readonly string[] } | undefined>(undefined);

/** Says why the copied test of an event may fail on unchanged code. */
export function TestCaveats({ event }: { event: AppEvent }) {
  if (copied.value?.event !== event || copied.value.warnings.length === 0) return null;
  return (
    <div class="outcome-card outcome-ignored test-caveats" role="alert">
      <p>
        <strong>Before you run the copied test</strong>
      </p>
      <ul>
        {copied.value.warnings.map((warning) => (
          <li key={warning}>{warning}</li>
        ))}
      </ul>
    </div>
  );
}

/** Says that a test of a violating run is no regression test. */
function violationWarnings(): readonly string[] {
  if (!mainViolation(verdicts.value)) return [];
  const file = /^\w[\w.-]*$/.exec(String(recording.value?.about?.file ?? ''))?.[0] ?? 'FILE';
  return [
    'This test records the faulty behaviour: it passes with the bug, and may fail once you fix it.',
    `For a test that fails until you fix the bug, run: synod replay ${file} --as-test race.test.ts`,
  ];
}

function testUpTo(event: AppEvent, { node, start, end }: LoggedRun): string {
  const store = trace.value;
  const records: TraceRecord[] = [];
  let position = 0;
  for (let index = Math.max(start, store.first); index < (end ?? store.length); index++) {
    if (index === event.index) position = records.length;
    if (store.node(index) === node) records.push(store.peekRecord(index));
  }
  const { code, file, warnings: gaps } = replayTest(records, position);
  const faulty = violationWarnings();
  const warnings = [...faulty, ...gaps];
  copied.value = { event, warnings };
  const hint = warnings.length > 0 ? ' Read the comment at its top.' : '';
  notice.value = { ok: true, text: `Save the test as ${file}, beside the machine.${hint}` };
  return [...faulty.map((warning) => `// ${warning}`), code].join('\n');
}

interface ActionProps {
  readonly event: AppEvent;
  readonly run: LoggedRun;
  readonly payload: { readonly type: string };
  readonly inexact: string | undefined;
}

/** The buttons that turn an event into a test, or repeat it. */
export function EventActions({ event, run, payload, inexact }: ActionProps) {
  const canSend =
    canPerformActions.value &&
    !recording.value &&
    run.about[ACCEPTS_EVENTS_FIELD] === true &&
    !event.type.startsWith('xstate.');
  const actor = finalSystem.value[run.node]?.actors[event.actor];
  const isRunning = isRunConnected.value && actor?.phase === 'running';
  const send = (): void => {
    const obstacle = resendObstacleOf(payload, actor?.serialized === true, inexact);
    if (obstacle) {
      notice.value = { ok: false, text: `${event.type} cannot be sent again: ${obstacle}. Send it from the app.` };
      return;
    }
    follow(true);
    sendEvent(event.actor, payload);
  };
  return (
    <>
      <CopyButton
        label="Copy as test"
        title="Copy a Vitest test that replays the run up to this event"
        text={() => testUpTo(event, run)}
      />
      {canSend && (
        <button
          type="button"
          disabled={!isRunning}
          title={isRunning ? undefined : 'The actor is no longer running'}
          onClick={send}
        >
          Send again
        </button>
      )}
    </>
  );
}
