// A run without progress is explained by what is missing from it. These are facts of the run; none is called the cause.
import { type Stall, shortEventName } from '@synod/inspector/internal';
import { type NodeView, nodeOf, type TraceRecord } from '@synod/protocol';
import { describeState, truncateText } from '@synod/protocol/internal/trace';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { RunStates } from './run-states.ts';
import { describeValue, isSameValue } from './values.ts';

type Loss = Stall['losses'][number];

const MAX_LOSSES = { timers: 4, resets: 3, messages: 5, messagesOfType: 2 };
const MAX_FIELDS = { atEnd: 8, reset: 3 };
const MAX_VALUE = 90;

/** What the faults of a run destroyed, and each actor at its end. The records from `cycleFrom` on repeat forever. */
export function stallOf(run: RunStates, records: readonly TraceRecord[], cycleFrom = records.length): Stall {
  const { running, stopped } = followTimers(run, records);
  const actors = run.views.map((view) => {
    const timers = [...(running.get(view.actor) ?? [])].map((id) => `timer “${shortEventName(id)}”`);
    const state = [describeState(view.value), ...(timers.length > 0 ? timers : ['no timer'])];
    const text = view.up ? [state.filter(Boolean).join(', '), ...changedFields(view, run)].join('; ') : 'down';
    return { actor: view.actor, text };
  });
  return { losses: [...stopped, ...resets(run), ...lostMessages(run, records, cycleFrom)], actors };
}

/** The timers that run at the end, and those that a crash stopped for good. */
function followTimers({ changes, views }: RunStates, records: readonly TraceRecord[]) {
  const ofModel = new Map(changes.flatMap(({ record, up, timers }) => (up && timers ? [[record, timers]] : [])));
  const running = new Map(views.map(({ actor }) => [actor, new Set<string>()]));
  const stopped = new Map<string, Loss>();
  for (const [index, record] of records.entries()) {
    if (record.type === 'crash' && !record.actor)
      for (const [actor, ids] of running)
        for (const id of nodeOf(actor) === record.node ? ids : []) {
          const text = `The timer “${shortEventName(id)}” of ${actor} stops, and never starts again.`;
          stopped.set(`${actor} ${id}`, { record: index, text });
          ids.delete(id);
        }
    const ids = 'actor' in record && record.actor && running.get(record.actor);
    if (!ids) continue;
    if (record.type === 'stop' || ofModel.has(index)) ids.clear();
    if (record.type === 'timer.fired' || record.type === 'timer.cancelled') ids.delete(record.id);
    for (const id of record.type === 'timer.set' ? [record.id] : (ofModel.get(index) ?? [])) {
      ids.add(id);
      stopped.delete(`${record.actor} ${id}`);
    }
  }
  return { running, stopped: [...stopped.values()].slice(-MAX_LOSSES.timers) };
}

/** How each actor's last restart left it different from before the crash. */
function resets(run: RunStates): Loss[] {
  const all = run.views.flatMap(({ actor }) => {
    const history = [...run.historyOf(actor)];
    const at = history.findIndex(({ up, previous }) => up && previous?.up === false);
    const after = history[at];
    const before = history.slice(at + 1).find(({ up }) => up)?.view;
    if (!after || !before) return [];
    const old = asRecord(before.context);
    const now = asRecord(after.view.context);
    const fields = Object.keys({ ...old, ...now })
      .filter((field) => !isSameValue(old[field], now[field]))
      .map((field) => `${field} (was ${show(old[field], field, run)})`);
    const state = isSameValue(before.value, after.view.value) ? [] : [`state (was ${describeState(before.value)})`];
    const lost = [...state, ...atMost(MAX_FIELDS.reset, fields)].join(', ');
    return lost ? { record: after.record, text: `The restart of ${actor} changed: ${lost}.` } : [];
  });
  return all.sort((a, b) => a.record - b.record).slice(-MAX_LOSSES.resets);
}

/** The last lost messages of each type. Those that no message of their type has followed come first. */
function lostMessages(run: RunStates, records: readonly TraceRecord[], cycleFrom: number): Loss[] {
  const keyOf = ({ from, to, message }: Extract<TraceRecord, { type: 'drop' | 'deliver' }>) =>
    `${from} ${to} ${message}`;
  const lastArrival = new Map(records.flatMap((each, at) => (each.type === 'deliver' ? [[keyOf(each), at]] : [])));
  const drops = records.flatMap((each, record) => (each.type === 'drop' ? { ...each, record } : []));
  const lastDrops = [...new Map(drops.map((each) => [keyOf(each), each])).values()];
  const isFinal = (drop: (typeof drops)[number]) =>
    (lastArrival.get(keyOf(drop)) ?? -1) < Math.min(drop.record, cycleFrom);
  const ranked = lastDrops.toSorted((a, b) => +isFinal(b) - +isFinal(a) || b.record - a.record);
  return ranked
    .filter((drop, at) => {
      const earlier = ranked.slice(0, at).filter(({ message }) => message === drop.message);
      return earlier.length < (isFinal(drop) ? MAX_LOSSES.messagesOfType : 1);
    })
    .slice(0, MAX_LOSSES.messages)
    .map((drop) => {
      const { record, id, from, to, message, reason } = drop;
      const send = records.find((each) => each.type === 'send' && each.id === id);
      const what = send?.type === 'send' ? show(send.message, '', run) : message;
      const why = { fault: '', unreachable: `, because ${to} is down` }[reason as string] ?? ` (${reason})`;
      const after = isFinal(drop) ? ` After that, no ${message} from ${from} reaches ${to}.` : '';
      return { record, text: `${what} from ${from} to ${to} is lost${why}.${after}` };
    });
}

/** An actor's context, without the fields that no actor of its role has ever changed. */
function changedFields({ role, context }: NodeView, run: RunStates): string[] {
  const changes = run.changes.filter(({ view, previous }) => previous && view.role === role);
  const fields = Object.entries(asRecord(context)).filter(([field]) =>
    changes.some(
      ({ view, previous }) => !isSameValue(asRecord(view.context)[field], asRecord(previous?.view.context)[field]),
    ),
  );
  return atMost(
    MAX_FIELDS.atEnd,
    fields.map(([field, value]) => `${field}: ${show(value, field, run)}`),
  );
}

const show = (value: unknown, field: string, run: RunStates): string =>
  truncateText(describeValue(run.redact(value, field), 1), MAX_VALUE);

const atMost = (most: number, fields: string[]): string[] =>
  fields.length > most + 1 ? [...fields.slice(0, most), `${fields.length - most} more fields`] : fields;
