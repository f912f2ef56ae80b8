import { recordText, shortEventName } from '../../../src/model/store/record-text.ts';
import { formatDuration } from '../../../src/model/time-text.ts';
import { cursor, cursorTime, recording, selectRecord, trace } from '../../state/store.ts';
import { pendingTimers, recentRecords, takeFirst } from './history.ts';
import { RecordLink } from './record-link.tsx';
import type { TracedActor } from './selection.ts';

/** The number of recent steps and events shown. */
const SHOWN = 8;

/** Lists an actor's running timers and their remaining time. */
export function TimerList({ actor }: { actor: TracedActor }) {
  if (actor.phase !== 'running') return null;
  const timers = pendingTimers(trace.value, actor.address, cursor.value);
  if (timers.length === 0) return null;
  const now = cursorTime.value ?? 0;
  return (
    <>
      <h3>Timers</h3>
      <ul class="timers">
        {timers.map(({ id, due, delayMs, index }) => (
          <li key={id}>
            <span class="timer-name">{shortEventName(id)}</span>
            <progress
              max={Math.max(delayMs, 1)}
              value={Math.max(0, delayMs - (due - now))}
              aria-label={shortEventName(id)}
            />
            <span class="hint">
              {due >= now ? `${formatDuration(due - now, recording.value?.unit)} left of` : 'due after'}{' '}
              {formatDuration(delayMs, recording.value?.unit)}
            </span>
            <button
              type="button"
              aria-label={`Go to the record that set ${shortEventName(id)}`}
              onClick={() => selectRecord(index)}
            >
              set
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}

/** The latest steps that took a transition. */
export function RecentTransitions({ address }: { address: string }) {
  const run = trace.value;
  const steps = takeFirst(withTransitions(address), SHOWN);
  if (steps.length === 0) return null;
  return (
    <>
      <h3>Latest transitions</h3>
      <ol class="past">
        {steps.map((index) => (
          <li key={index}>
            <RecordLink index={index} />
            <span>{shortEventName(run.label(index))}</span>
            <span class="hint">→ {run.state(index)}</span>
            <code class="hint">{run.taken(index).join(', ')}</code>
          </li>
        ))}
      </ol>
    </>
  );
}

function* withTransitions(address: string): Generator<number> {
  for (const index of recentRecords(trace.value, address, cursor.value, ['transition']))
    if (trace.value.number('step', index) !== 0) yield index;
}

/** Lists the events that an actor emitted recently. */
export function RecentEmits({ address }: { address: string }) {
  const events = takeFirst(recentRecords(trace.value, address, cursor.value, ['emit']), SHOWN);
  if (events.length === 0) return null;
  return (
    <>
      <h3>Latest emitted events</h3>
      <ol class="past">
        {events.map((index) => (
          <li key={index}>
            <RecordLink index={index} />
            <span>{recordText(trace.value.record(index))}</span>
          </li>
        ))}
      </ol>
    </>
  );
}

/** Lists the members that an actor knows, with their status. */
export function MemberList({ actor }: { actor: TracedActor }) {
  const members = Object.entries(actor.members);
  if (members.length === 0) return null;
  return (
    <>
      <h3>Members seen by this actor</h3>
      <ul class="members-seen">
        {members.map(([member, { status, incarnation }]) => (
          <li key={member}>
            {member} <strong>{status}</strong> <span class="hint">incarnation {incarnation}</span>
          </li>
        ))}
      </ul>
    </>
  );
}
