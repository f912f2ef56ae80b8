import { isDeepStrictEqual } from 'node:util';
import type { Address, TraceRecord } from '@synod/protocol';
import {
  ActorAddresses,
  asName,
  changedFields,
  isGeneratedId,
  statusTransitions,
} from '@synod/protocol/internal/observer';
import { SecretPolicy } from '@synod/protocol/internal/secrets';
import { plainJson, type TraceEvent, VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import type { TransitionRef } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { AppRecorder } from '../recorder.ts';
import type { StatelyFrame, StatelySnapshot } from './frames.ts';
import { type LogicInfo, logicInfoOf } from './logic-info.ts';

type Frame<T extends StatelyFrame['type']> = StatelyFrame & { readonly type: T };

interface Waiting {
  readonly event: EventObject;
  readonly id?: string;
  readonly from?: Address;
}

/** The known state of one of the app's actors. */
interface TrackedActor {
  readonly address: Address;
  readonly logic: LogicInfo;
  readonly parentId: string | undefined;
  state: unknown;
  context: unknown;
  /** XState's history value. */
  history: unknown;
  /** Whether the tracked state is reliable. The snapshot in an `@xstate.actor` frame may be newer than later frames. */
  isCertain: boolean;
  readonly waiting: Waiting[];
}

/** An `@xstate.actor` frame that is held until the actor's first snapshot arrives. */
interface Registration {
  readonly frame: Frame<'@xstate.actor'>;
  readonly timer: NodeJS.Timeout;
}

/** Maximum number of actors per app. Further actors are omitted with a note. */
const MAX_ACTORS = 2_000;
/** The number of ended sessions remembered, so that late frames do not revive them. */
const MAX_ENDED = 10_000;
/** How long a registration waits for the actor's init event. */
const REGISTRATION_MS = 100;
const MAX_WAITING = 1_000;
/** Maximum number of frames buffered while an actor starts. */
const MAX_HELD = 10_000;

/**
 * Converts one app's frames to a trace. Frames arrive in order but with late timestamps.
 * They carry only each step's event and resulting snapshot, so transitions are inferred.
 */
export class StatelyTranslator {
  readonly #names: ActorAddresses;
  readonly #recorder: AppRecorder;
  readonly #registrations = new Map<string, Registration>();
  readonly #actors = new Map<string, TrackedActor>();
  readonly #ended = new Set<string>();
  #leftOut = 0;
  /** The session id of a starting actor. Frames are buffered, so that its spawn record precedes its initial actions. */
  #starting: string | undefined;
  #held: StatelyFrame[] = [];

  constructor(node: string, emit: (record: TraceRecord) => void) {
    this.#names = new ActorAddresses(node);
    this.#recorder = new AppRecorder(node, emit);
  }

  take(frame: StatelyFrame): void {
    if (this.#starting === undefined) return this.#translate(frame);
    this.#held.push(frame);
    const isFirst = frame.type === '@xstate.snapshot' && frame.sessionId === this.#starting;
    if (isFirst || this.#held.length >= MAX_HELD) this.#release(isFirst ? frame : undefined);
  }

  /** Processes the frames held while an actor started. `first` is its initial snapshot. */
  #release(first?: StatelyFrame): void {
    const held = this.#held;
    this.#held = [];
    this.#starting = undefined;
    if (first) this.#translate(first);
    for (const frame of held) if (frame !== first) this.take(frame);
  }

  #translate(frame: StatelyFrame): void {
    if (frame.type === '@xstate.actor') return this.#register(frame);
    if (frame.type === '@xstate.event') return this.#sent(frame);
    this.#snapshot(frame);
  }

  /** Reports all running actors again, after a reconnect. */
  present(): void {
    for (const entry of this.#actors.values()) this.#spawn(entry);
  }

  note(code: string, text: string): void {
    this.#record({ type: 'note', code, text });
  }

  /** Records an unreadable frame. */
  drop(detail: string): void {
    this.#record({ type: 'drop', reason: 'invalid-frame', detail });
  }

  /** Flushes held frames and registrations at the end of the stream. */
  stop(): void {
    this.#release();
    for (const sessionId of [...this.#registrations.keys()]) this.#actor(sessionId);
  }

  #record(event: TraceEvent): void {
    this.#recorder.record(event);
  }

  /**
   * Registers an actor and waits briefly for its initial snapshot. The snapshot in this frame was taken at send time,
   * so it may be newer than the frames that follow.
   */
  #register(frame: Frame<'@xstate.actor'>): void {
    const { sessionId } = frame;
    if (this.#registrations.has(sessionId) || this.#actors.has(sessionId)) return;
    this.#ended.delete(sessionId);
    if (this.#registrations.size + this.#actors.size >= MAX_ACTORS) {
      if (this.#leftOut++ === 0) this.note('ACTORS_LEFT_OUT', `only the first ${MAX_ACTORS} actors are shown`);
      return;
    }
    const timer = setTimeout(() => {
      if (this.#starting === sessionId) this.#release();
      this.#actor(sessionId);
    }, REGISTRATION_MS);
    timer.unref();
    this.#registrations.set(sessionId, { frame, timer });
  }

  /** Returns the actor with this session id, and starts tracking it if necessary. */
  #actor(sessionId: string): TrackedActor | undefined {
    const known = this.#actors.get(sessionId);
    if (known) return known;
    const registration = this.#registrations.get(sessionId);
    if (!registration && (this.#ended.has(sessionId) || this.#actors.size >= MAX_ACTORS)) return undefined;
    return this.#begin(sessionId, registration?.frame, registration?.frame.snapshot ?? undefined);
  }

  #begin(
    sessionId: string,
    frame: Frame<'@xstate.actor'> | undefined,
    snapshot: StatelySnapshot | undefined,
  ): TrackedActor {
    clearTimeout(this.#registrations.get(sessionId)?.timer);
    this.#registrations.delete(sessionId);
    const name = this.#nameOf(sessionId, frame);
    const logic = logicInfoOf(frame?.definition, name ? asName(name) : 'actor');
    const entry: TrackedActor = {
      address: this.#names.take(name ?? logic.protocol),
      logic,
      parentId: frame?.parentId ?? undefined,
      state: stateOf(snapshot),
      context: contextOf(snapshot),
      history: undefined,
      isCertain: false,
      waiting: [],
    };
    this.#actors.set(sessionId, entry);
    this.#spawn(entry);
    if (logic.problem !== undefined) this.note('DEFINITION_UNREADABLE', logic.problem);
    return entry;
  }

  /** An actor's name: its explicit id, or else the `src` that its parent invokes. */
  #nameOf(sessionId: string, frame: Frame<'@xstate.actor'> | undefined): string | undefined {
    const given = [frame?.name, sessionId].find((each) => each && !/^x:\w+$/.test(each));
    const parent = this.#actors.get(frame?.parentId ?? '');
    const source = given && isGeneratedId(given, sessionId) ? parent?.logic.sources?.get(given) : undefined;
    return source ?? given ?? undefined;
  }

  #spawn({ address: actor, logic, parentId, state, context }: TrackedActor): void {
    const parent = parentId === undefined ? undefined : this.#actors.get(parentId)?.address;
    const { protocol, chart } = logic;
    const base = { type: 'spawn', actor, protocol, chart, state: state as string, context, recovered: false } as const;
    this.#record({ ...base, ...(parent && { parent }) });
  }

  #sent({ sessionId, sourceId, event }: Frame<'@xstate.event'>): void {
    // The spawn record is written when the first snapshot arrives.
    if (event.type === 'xstate.init') {
      if (this.#registrations.has(sessionId)) this.#starting = sessionId;
      return;
    }
    const target = this.#actor(sessionId);
    if (!target) return;
    const source = sourceId === undefined || sourceId === null ? undefined : this.#actor(sourceId);
    const { waiting } = target;
    // Bound the queue, in case the app never sends snapshots.
    if (waiting.length >= MAX_WAITING) waiting.shift();
    if (source && source !== target) {
      const message = { id: this.#recorder.messageId(), from: source.address, to: target.address };
      this.#record({ type: 'send', ...message, message: shown(event) });
      this.#record({ type: 'deliver', ...message, message: event.type });
      waiting.push({ event, id: message.id, from: source.address });
      return;
    }
    if (source && event.type.startsWith('xstate.after.'))
      this.#record({ type: 'timer.fired', actor: target.address, id: event.type });
    waiting.push({ event });
  }

  #snapshot({ sessionId, event, snapshot }: Frame<'@xstate.snapshot'>): void {
    const after = snapshot ?? {};
    const type = event?.type ?? '';
    if (type === 'xstate.init' && this.#registrations.has(sessionId)) {
      const begun = this.#begin(sessionId, this.#registrations.get(sessionId)?.frame, after);
      begun.isCertain = true;
      return this.#end(sessionId, begun, after);
    }
    const entry = this.#actor(sessionId);
    if (!entry) return;
    if (type !== 'xstate.init' && type !== 'xstate.stop') this.#receive(entry, event ?? undefined);
    if (type !== 'xstate.stop') this.#transition(entry, event ?? { type }, after);
    this.#end(sessionId, entry, after);
  }

  #receive({ address: actor, waiting }: TrackedActor, event: EventObject | undefined): void {
    const place = waiting.findIndex((each) => each.event.type === event?.type);
    const [taken] = place < 0 ? [] : waiting.splice(0, place + 1).slice(-1);
    if (!taken && !event?.type) return;
    const { event: entry, ...message } = taken ?? { event: event as EventObject };
    this.#record({ type: 'receive', actor, event: shown(entry), ...message });
  }

  #transition(entry: TrackedActor, event: EventObject, snapshot: StatelySnapshot): void {
    const state = stateOf(snapshot);
    const context = contextOf(snapshot);
    const changed = changedFields(entry.context, context, isDeepStrictEqual);
    const transitions = this.#taken(entry, event, state, Object.keys(changed).length > 0);
    entry.state = state;
    entry.context = context;
    entry.isCertain = true;
    this.#record({
      type: 'transition',
      actor: entry.address,
      event: event.type,
      state: state as string,
      transitions,
      changed,
      ...(transitions.length > 0 && entry.logic.inference && { inferred: true }),
    });
  }

  #taken(entry: TrackedActor, event: EventObject, after: unknown, changed: boolean): readonly TransitionRef[] {
    const { inference, chart } = entry.logic;
    const { state: before, history } = entry;
    if (!inference) return statusTransitions(chart.id, before, after);
    if (!entry.isCertain || event.type === 'xstate.init' || event.type === '') return [];
    const inferred = inference.infer({ before, event, after, changed, history });
    entry.history = inferred?.history;
    return inferred?.transitions ?? [];
  }

  #end(sessionId: string, { address: actor }: TrackedActor, { status, error }: StatelySnapshot): void {
    if (status === 'active' || status === undefined || status === null) return;
    this.#record(status === 'error' ? { type: 'crash', actor, reason: reasonOf(error) } : { type: 'stop', actor });
    this.#actors.delete(sessionId);
    this.#names.free(actor);
    this.#ended.add(sessionId);
    const [oldest] = this.#ended;
    if (this.#ended.size > MAX_ENDED && oldest !== undefined) this.#ended.delete(oldest);
  }
}

/** An actor that is not a machine uses its status as its state. */
const stateOf = ({ value, status }: StatelySnapshot = {}): unknown => value ?? status ?? 'active';

/** A snapshot's data, truncated to the viewer's limits. */
function contextOf({ context, value, input, output, error }: StatelySnapshot = {}): unknown {
  const fields =
    value !== undefined && value !== null
      ? context
      : { input, output, error, ...(typeof context === 'object' ? context : { context }) };
  return plainJson(
    Object.fromEntries(Object.entries(fields ?? {}).filter(([, field]) => field !== undefined)),
    VIEWER_LIMITS,
  );
}

const shown = (event: EventObject): EventObject => plainJson(event, VIEWER_LIMITS) as EventObject;

function reasonOf(error: unknown): string {
  const text =
    typeof error === 'string' ? SecretPolicy.of().text(error) : JSON.stringify(plainJson(error, VIEWER_LIMITS));
  return text === undefined || text === '{}' ? 'failed with an unknown error' : text;
}
