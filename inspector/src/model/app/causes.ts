import { isStatusChart } from '@synod/protocol/internal/observer';
import type { ActionPlace, SourcePosition } from '@synod/protocol/internal/trace';
import type { AppLogEntry } from './log.ts';
import type { RunSteps } from './run-steps.ts';

/** The ways in which one step leads to another, each with the kinds of code that can do so. */
const WAYS = {
  sent: ['sendTo', 'enqueueActions', 'raise', 'logic'],
  ended: ['output', 'logic'],
  timer: ['raise', 'sendTo', 'enqueueActions'],
  started: ['invoke', 'spawnChild', 'enqueueActions', 'assign', 'context'],
  called: ['action'],
};

export interface Cause {
  readonly step: AppLogEntry;
  readonly way: keyof typeof WAYS;
  /** The code of `step` that can have had this effect, or else its transitions. */
  readonly places: readonly ActionPlace[];
  /** The call that sent the event, unless a built-in action did. */
  readonly sentFrom?: SourcePosition | undefined;
}

/** The start of a chain: code outside the actors, or a cause that the trace does not have. */
export interface Origin {
  readonly origin: 'outside' | 'root' | 'unknown';
  readonly sentFrom?: SourcePosition | undefined;
}

type Found = { readonly index: number | undefined; readonly way: Cause['way'] } | Origin;
const UNKNOWN: Origin = { origin: 'unknown' };

/** The step that an actor was taking when a record was written. A filter may have omitted it. */
function stepDuring(steps: RunSteps, actor: string, index: number): number | undefined {
  if (steps.startOf(actor, index)?.filtered) return undefined;
  return steps.before(index, (at) => steps.isStep(at) && steps.trace.actor(at) === actor);
}

/** The step that set a timer, if the record at `index` delivers that timer's event. */
function timerCause(steps: RunSteps, actor: string, index: number): Found | undefined {
  const { trace, run } = steps;
  const last = steps.before(index, (at) => trace.node(at) === run.node);
  const fired = last === undefined ? undefined : trace.peekRecord(last);
  if (fired?.type !== 'timer.fired' || fired.actor !== actor) return undefined;
  const set = steps.before(
    index,
    (at) => trace.kind(at) === 'timer.set' && trace.actor(at) === actor && Object(trace.peekRecord(at)).id === fired.id,
  );
  return set === undefined ? UNKNOWN : { index: stepDuring(steps, actor, set), way: 'timer' };
}

function messageCause(steps: RunSteps, index: number, from: string, id: string | undefined, type: string): Found {
  const { trace } = steps;
  const sent = steps.before(index, (at) => trace.kind(at) === 'send' && Object(trace.peekRecord(at)).id === id);
  if (sent === undefined) return UNKNOWN;
  const way = /^xstate\.(done|error)\./.test(type) ? 'ended' : 'sent';
  const { chart, protocol } = steps.startOf(from, sent) ?? trace.systemAt(sent)[steps.run.node]?.actors[from] ?? {};
  // A promise, a callback or an observable sends at any time, so only its start is a known cause.
  if (!chart || (isStatusChart(chart) && protocol !== 'transition'))
    return { index: steps.startIndexOf(from, sent), way };
  return timerCause(steps, from, sent) ?? { index: stepDuring(steps, from, sent), way };
}

function find(steps: RunSteps, { index, actor }: AppLogEntry): Found {
  const { trace, run } = steps;
  const record = trace.peekRecord(index);
  if (record.type === 'spawn' && !record.resumed)
    return record.parent ? { index: stepDuring(steps, record.parent, index), way: 'started' } : { origin: 'root' };
  if (record.type !== 'receive' && record.type !== 'drop') return UNKNOWN;
  if (record.from) return messageCause(steps, index, record.from, record.id, record.event?.type ?? '');
  if (record.type === 'drop') return record.sentFrom ? { origin: 'outside' } : UNKNOWN;
  const timer = record.fromSelf && timerCause(steps, actor, index);
  if (timer) return timer;
  const { sentDuring, fromSelf, event } = record;
  if (sentDuring === undefined) return fromSelf || event.type.startsWith('xstate.') ? UNKNOWN : { origin: 'outside' };
  const during = steps.before(
    index,
    (at) => steps.isStep(at) && trace.node(at) === run.node && trace.peekRecord(at).seq === sentDuring,
  );
  return { index: during, way: fromSelf ? 'sent' : 'called' };
}

/** The step that sent a step's event or started its actor, as the records state it. */
export function causeOf(steps: RunSteps, effect: AppLogEntry): Cause | Origin {
  const found = find(steps, effect);
  const { sentFrom } = steps.trace.peekRecord(effect.index) as Pick<Origin, 'sentFrom'>;
  if ('origin' in found) return { ...found, sentFrom };
  const step = steps.entryAt(found.index);
  if (!step) return { ...UNKNOWN, sentFrom };
  const all = steps.placesOf(step);
  // A context that names its fields is a constant, which starts no actor.
  const own = all.filter(({ kind, field }) => WAYS[found.way].includes(kind) && !(kind === 'context' && field));
  const places = own.length > 0 ? own : all.filter(({ kind }) => kind === 'transition');
  return { step, way: found.way, places: sentFrom ? [] : places, sentFrom };
}

/** At most `most` causes of a step, the nearest first. `origin` is absent if there are more. */
export function causesOf(steps: RunSteps, effect: AppLogEntry, most: number): { causes: Cause[]; origin?: Origin } {
  const causes: Cause[] = [];
  for (;;) {
    const cause = causeOf(steps, causes.at(-1)?.step ?? effect);
    if ('origin' in cause) return { causes, origin: cause };
    if (causes.length === most) return { causes };
    causes.push(cause);
  }
}
