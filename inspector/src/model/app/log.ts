import type { Chart, TraceRecord } from '@synod/protocol';
import { isStatusChart } from '@synod/protocol/internal/observer';
import type { ActionTarget, IdleActionRecord, NamedAction, TracedGuard } from '@synod/protocol/internal/trace';
import { TraceScan } from '../store/scan.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { endStatusOf } from '../system/end-status.ts';
import { NODE_DOWN, NODE_UP, type SystemState, type TracedActor, type TracedNode } from '../system/state.ts';
import { formatTime, type TimeUnit } from '../time-text.ts';
import { type ContextChange, contextChanges } from './changes.ts';
import { guardsOf } from './guard-results.ts';
import { idleSentences } from './idle-actions.ts';
import { type EventLoss, lossAt, withLoss } from './loss.ts';
import { type Microstep, withoutPreempted } from './microsteps.ts';
import type { Sender } from './names.ts';

/** A line of an app's log. It covers the records from `index` up to `end`. */
interface LogEntry {
  readonly index: number;
  end: number;
  /** The time since the start of the run. */
  readonly at: number;
  readonly actor: string;
}

/** An event that an actor raised for itself, and handled within the same step. */
export interface RaisedEvent extends Pick<AppEvent, 'type' | 'from' | 'refusals'> {
  readonly isTaken: boolean;
}

/** An event that was sent to an actor, and what the actor did. It grows while the step's records arrive. */
export interface AppEvent extends LogEntry {
  readonly type: string;
  readonly chart: Chart | undefined;
  /** The state values before and after. */
  readonly from: unknown;
  to: unknown;
  /** The indexes of the step's `transition` and `crash` records. */
  readonly steps: number[];
  readonly microsteps: Microstep[];
  readonly taken: string[];
  readonly actions: string[];
  readonly targets: ActionTarget[];
  /** The actions that had no effect. */
  idleActions?: readonly IdleActionRecord[];
  sender?: Sender;
  readonly namedActions: readonly NamedAction[] | undefined;
  missingActions: readonly string[];
  /** The delay of the timer that sent the event. */
  readonly delayMs: number | undefined;
  /** Whether the step wrote a field or changed a timer, or may have. `changes` misses a write to a hidden value. */
  hasWritten?: true;
  /** The keys of the context fields that the step wrote. */
  readonly written: string[];
  changes: readonly ContextChange[];
  /** The context fields that hold the same object as before, with other content. */
  inPlace?: readonly string[];
  /** The guards that were evaluated, if no transition was taken. */
  refusals: readonly TracedGuard[];
  raised?: readonly RaisedEvent[];
  /** Set if the actor had not started. */
  isUnstarted?: true;
  /** The message of the error that the step threw. */
  error?: string;
  /** Set if the actor had already ended. */
  readonly undelivered?: Pick<ActorProgress, 'endedAt' | 'endedAfter'>;
}

/** The start or end of an actor, or a note of the recorder. */
export interface AppRemark extends LogEntry {
  readonly text: string;
  /** The code of a note. */
  readonly code?: string | undefined;
}

export type AppLogEntry = AppEvent | AppRemark;

export const isAppEvent = (entry: AppLogEntry): entry is AppEvent => 'type' in entry;

/** One page load or process of an app. It covers its node's records from `start` up to `end`. */
export interface LoggedRun {
  readonly node: string;
  readonly about: TracedNode['about'];
  /** Counts the runs of the node from 1. */
  readonly number: number;
  readonly start: number;
  /** The time of its first entry, on the trace's axis. */
  startedAt?: number;
  /** Undefined while the app is connected. */
  end: number | undefined;
  entries: AppLogEntry[];
  /** Set if `entries` may lack events of the run. */
  loss?: EventLoss;
}

interface ActorProgress {
  readonly chart: Chart;
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly namedActions?: AppEvent['namedActions'];
  readonly missingActions?: readonly string[] | undefined;
  /** The delays of its `after` timers, by id. */
  delays?: Readonly<Record<string, number>>;
  state: unknown;
  context: TracedActor['context'];
  /** The latest event, and the context before it. */
  step?: { readonly event: AppEvent; readonly context: TracedActor['context'] } | undefined;
  readonly parent?: ActorProgress | undefined;
  /** The time of the actor's end, as text. */
  endedAt?: string | undefined;
  /** The listed events that were sent before its start, and that it has not received yet. */
  readonly early?: AppEvent[] | undefined;
  /** The parent's event that stopped a child just before this actor ended. */
  endedAfter?: AppEvent | undefined;
}

/** XState's own events that only repeat another line of the log. */
const UNLISTED: ReadonlySet<string> = new Set(['xstate.promise.resolve', 'xstate.stop']);

/** A trace does not say who stopped an actor, so a stop this soon after the parent's event counts as part of it. */
const SAME_STEP_MS = 250;

const isEventless = (ref: string): boolean => ref.includes('#always[');

/** Maximum number of entries kept per run. */
const MAX_ENTRIES = 20_000;

/** Groups the records of plain XState apps into runs and events. */
export class AppLog extends TraceScan {
  runs: readonly LoggedRun[] = [];
  readonly #actors = new Map<string, ActorProgress>();
  /** The events for the actors that have not started, by address. */
  readonly #early = new Map<string, AppEvent[]>();
  #gaps: TraceStore['gaps'] = [];
  readonly #unit: TimeUnit;
  /** The index after the last visited record. */
  #visited = this.trace.first;

  constructor(trace: TraceStore, unit: TimeUnit = 'ms') {
    super(trace);
    this.#unit = unit;
    this.#resume(trace.first, trace.systemAt(trace.first));
  }

  protected override forget(): void {
    const { first, gaps } = this.trace;
    this.#gaps = gaps;
    this.runs = this.runs.filter(({ end = first }) => end >= first);
    if (this.#visited < first) this.#resume(first, this.trace.systemAt(first));
    this.#visited = Math.max(this.#visited, first);
    for (const run of this.runs) {
      const start = Math.max(first, run.entries.at(-MAX_ENTRIES)?.index ?? 0);
      if ((run.entries[0]?.index ?? start) >= start) continue;
      const count = run.entries.filter((entry) => entry.index < start && isAppEvent(entry)).length;
      if (count > 0) run.loss = withLoss(run.loss, { index: start, count });
      run.entries = run.entries.filter(({ index }) => index >= start);
    }
  }

  protected visit(index: number): void {
    for (const gap of this.#gaps) if (gap.index === index) this.#resume(index, gap.world);
    const record = this.trace.peekRecord(index);
    const actor = this.#actors.get(this.trace.actor(index));
    const run = this.#runOf(record.node);
    const loss = run && lossAt(index, record, run);
    if (loss) run.loss = withLoss(run.loss, loss);
    this.#visited = index + 1;
    if (record.type === 'note') this.#note(index, record);
    else if (record.type === 'spawn') {
      const { chart, state, context, resumed, identity, namedActions, missingActions } = record;
      const parent = this.#actors.get(record.parent ?? '');
      const started = {
        chart,
        state,
        context: Object(context),
        parent,
        id: identity?.id,
        name: identity?.name,
        namedActions,
        missingActions,
        early: this.#early.get(record.actor),
      };
      this.#early.delete(record.actor);
      this.#actors.set(record.actor, started);
      this.#joinParentStep(index, started, 'spawnChild');
      this.#remark(
        index,
        `${resumed ? 'resumes' : 'starts'}${typeof state === 'string' && !isStatusChart(chart) ? ` in state ${state}` : ''}.`,
      );
    } else if (record.type === 'drop' && record.reason === 'dead-letter')
      this.#event(index, this.trace.label(index), actor, { endedAt: actor?.endedAt, endedAfter: actor?.endedAfter });
    else if (record.type === 'drop' && record.reason === 'not-started') this.#unstarted(index);
    else if (actor) this.#advance(index, record, actor);
  }

  #unstarted(index: number): void {
    const event = Object.assign(this.#event(index, this.trace.label(index), undefined), { isUnstarted: true });
    const all = this.#early.get(event.actor) ?? [];
    all.push(event);
    this.#early.set(event.actor, all);
  }

  /** An event that has waited for its actor's start is listed only where the actor receives it. */
  #unlistEarly(index: number, type: string, { early }: ActorProgress): void {
    const run = this.#runOf(this.trace.node(index));
    const first = early?.shift();
    if (run && first?.type === type) run.entries = run.entries.filter((each) => each !== first);
  }

  #advance(index: number, record: TraceRecord, actor: ActorProgress): void {
    if (record.type === 'receive') {
      this.#unlistEarly(index, record.event.type, actor);
      actor.step = { event: this.#event(index, record.event.type, actor), context: actor.context };
      if (record.from) actor.step.event.sender = { address: record.from, id: this.#actors.get(record.from)?.id };
    } else if (record.type === 'transition') this.#transition(index, record, actor);
    else if (record.type === 'timer.set' || record.type === 'timer.cancelled' || record.type === 'emit') {
      if (record.type === 'timer.set' && record.id.startsWith('xstate.after.'))
        actor.delays = { ...actor.delays, [record.id]: record.delayMs };
      if (actor.step?.event.end === index) Object.assign(actor.step.event, { end: index + 1, hasWritten: true });
    } else if (record.type === 'crash') {
      const event = actor.step?.event ?? this.#event(index, 'xstate.init', actor);
      event.error = record.reason;
      event.steps.push(index);
      // A crash may be recorded after later events of other actors, which are no part of this step.
      if (event.end === index) event.end++;
      actor.endedAt = formatTime(this.#time(index), this.#unit);
    } else if (record.type === 'stop') {
      actor.endedAt = formatTime(this.#time(index), this.#unit);
      actor.endedAfter = this.#joinParentStep(index, actor, 'stopChild');
      this.#remark(index, endStatusOf(actor) === 'done' ? 'is done.' : 'stops.');
    }
  }

  /**
   * Returns the parent's event that started or stopped a child, and extends it to this record unless another event came
   * between.
   */
  #joinParentStep(index: number, child: ActorProgress, action: string): AppEvent | undefined {
    const cause = child.parent?.step?.event;
    if (!cause?.actions.includes(action) || this.#time(index) - cause.at >= (this.#unit === 'ms' ? SAME_STEP_MS : 1))
      return undefined;
    if (cause.targets.length > 0 && !cause.targets.some((each) => each.action === action && each.name === child.name))
      return undefined;
    if (this.#runOf(this.trace.node(index))?.entries.findLast(isAppEvent) === cause) cause.end = index + 1;
    return cause;
  }

  #transition(index: number, record: TraceRecord & { type: 'transition' }, actor: ActorProgress): void {
    actor.state = record.state;
    actor.context = { ...actor.context, ...record.changed };
    if (!actor.step) {
      // The start of an actor is no event.
      for (const idle of Array.isArray(record.idleActions) ? record.idleActions : [])
        this.#remark(index, `has a note: ${idleSentences(Object(idle))}`);
      return;
    }
    const { event, context } = actor.step;
    event.end = index + 1;
    // An inferred record lists the transitions of all microsteps.
    const taken = record.inferred ? record.transitions : withoutPreempted(actor.chart, event.to, record.transitions);
    const enqueued = Array.isArray(record.enqueued) && { enqueued: record.enqueued.map(Object) };
    const guards = guardsOf(record).filter(({ transition }) => !isEventless(transition));
    // XState reports an eventless transition with the event before it.
    const isRaised =
      taken.length > 0
        ? !taken.every(isEventless)
        : guards.length > 0 || record.event !== (event.raised?.at(-1) ?? event).type;
    if (isRaised && event.microsteps.length > 0 && !record.inferred && !record.event.startsWith('xstate.'))
      event.raised = [
        ...(event.raised ?? []),
        { type: record.event, from: event.to, refusals: guards, isTaken: taken.length > 0 },
      ];
    event.microsteps.push({ from: event.to, to: record.state, taken, ...enqueued });
    event.to = record.state;
    event.steps.push(index);
    event.taken.push(...taken);
    event.written.push(...Object.keys(record.changed));
    if (Array.isArray(record.inPlace)) event.inPlace = [...new Set([...(event.inPlace ?? []), ...record.inPlace])];
    if (Array.isArray(record.actions)) event.actions.push(...record.actions);
    if (Array.isArray(record.missingActions))
      event.missingActions = [...new Set([...event.missingActions, ...record.missingActions])];
    if (Array.isArray(record.targets)) event.targets.push(...record.targets);
    if (Array.isArray(record.idleActions))
      event.idleActions = [...(event.idleActions ?? []), ...record.idleActions.map(Object)];
    if (record.inferred || event.inPlace?.length || event.written.length > 0) event.hasWritten = true;
    event.changes = contextChanges(context, actor.context);
    event.refusals = event.taken.length > 0 ? [] : guards;
  }

  #note(index: number, record: TraceRecord & { type: 'note'; about?: unknown }): void {
    const run = this.#runOf(record.node);
    if (record.code === NODE_UP) this.#connect(index, record.node, Object(record.about));
    else if (record.code !== NODE_DOWN)
      this.#remark(index, `${record.actor ? 'has a note' : 'Note'}: ${record.text}`, record.code);
    else if (run) run.end = index;
  }

  /** Continues from a known state, at the start of the trace or after a gap. */
  #resume(index: number, system: SystemState): void {
    for (const { node, about, up, actors } of Object.values(system)) {
      const known = this.#runOf(node);
      const run = known && known.about.run === about.run ? known : this.#connect(index, node, about);
      if (up || run.end === undefined) run.loss = withLoss(run.loss, { index, hasMore: true });
      run.end = up ? undefined : (run.end ?? index);
      for (const { address, chart, state, context } of Object.values(actors))
        this.#actors.set(address, { chart, state, context });
    }
  }

  #connect(start: number, node: string, about: TracedNode['about']): LoggedRun {
    const last = this.#runOf(node);
    if (last && about.run !== undefined && about.run === last.about.run) {
      last.end = undefined;
      return last;
    }
    if (last) last.end ??= start;
    const run = { node, about, number: (last?.number ?? 0) + 1, start, end: undefined, entries: [] };
    this.runs = [...this.runs, run];
    return run;
  }

  #runOf(node: string): LoggedRun | undefined {
    return this.runs.findLast((run) => run.node === node);
  }

  #time(index: number): number {
    const run = this.#runOf(this.trace.node(index));
    const at = this.trace.at(index);
    if (!run) return at;
    run.startedAt ??= at;
    return at - run.startedAt;
  }

  #entry(index: number): LogEntry {
    return { index, end: index + 1, at: this.#time(index), actor: this.trace.actor(index) };
  }

  #remark(index: number, text: string, code?: string): void {
    this.#runOf(this.trace.node(index))?.entries.push({ ...this.#entry(index), text, code });
  }

  #event(
    index: number,
    type: string,
    actor: ActorProgress | undefined,
    undelivered?: AppEvent['undelivered'],
  ): AppEvent {
    const event: AppEvent = {
      ...this.#entry(index),
      ...{ type, chart: actor?.chart, from: actor?.state, to: actor?.state },
      ...{ steps: [], microsteps: [], taken: [], actions: [], targets: [], written: [], changes: [], refusals: [] },
      ...{ namedActions: actor?.namedActions, delayMs: actor?.delays?.[type] },
      missingActions: actor?.missingActions ?? [],
      ...(undelivered && { undelivered }),
    };
    if (!UNLISTED.has(type)) this.#runOf(this.trace.node(index))?.entries.push(event);
    return event;
  }
}
