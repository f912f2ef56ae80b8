import { type Map as ImmutableMap, Map as immutableMap, OrderedMap } from 'immutable';
import * as v from 'valibot';
import type { CommandCheck, Entry, InternalEntry } from './messages.ts';
import { CommandFailure, type StateMachine, tryCommand } from './state-machine.ts';

/** The responses that a client may still request again. */
export interface SessionRecord {
  /** Commands with lower sequence numbers are answered; copies of them are never applied. */
  readonly answeredBelow: number;
  /** Responses by sequence number, from `answeredBelow` on. */
  readonly responses: ImmutableMap<number, unknown>;
  readonly owner?: string;
}

export const ownerField = (owner: string | undefined): Pick<SessionRecord, 'owner'> =>
  owner === undefined ? {} : { owner };

/**
 * The replicated state: the application's state, and the sessions that prevent a retried command from being applied
 * twice (dissertation §6.3).
 */
export interface ReplicatedState {
  readonly state: unknown;
  /** Sessions by client id, the least recently active first. */
  readonly sessions: OrderedMap<number, SessionRecord>;
}

/** The result of applying an entry. */
export type ApplyResult =
  /** `error`: what `apply` threw, if it did. */
  | { readonly status: 'OK'; readonly response: unknown; readonly repeated: boolean; readonly error?: string }
  /** `apply` threw, although it did not on the leader. Nothing has changed, and no later entry may be applied. */
  | { readonly status: 'UNAPPLIED'; readonly error: string }
  | { readonly status: 'SESSION_EXPIRED' };

export const emptySessions = (): OrderedMap<number, SessionRecord> => OrderedMap();

const NOTHING: ApplyResult = { status: 'OK', response: null, repeated: false };

/** The session of the most recent client. Its responses are not shared yet, so they are updated in place. */
interface Active {
  readonly clientId: number;
  readonly responses: SessionRecord['responses'];
  readonly owner: string | undefined;
  answeredBelow: number;
  isChanged: boolean;
}

/** Forgets the responses below `answeredBelow`. Usually that is only one of many. */
function forget({ responses, answeredBelow: before }: Active, answeredBelow: number): void {
  if (answeredBelow - before > responses.size) {
    for (const number of [...responses.keys()]) if (number < answeredBelow) responses.delete(number);
  } else for (let number = before; number < answeredBelow; number++) responses.delete(number);
}

/** The outcome of the leader's trial run of a command. The leader stores it in the command's log entry. */
interface Rehearsed {
  /** The error that `apply` threw on the leader, or null if it succeeded. */
  readonly error?: string | null;
  /** The version of the leader's state machine. Default 1. */
  readonly version?: number;
  readonly check?: CommandCheck;
}

/** The schema runs again only if it may be older than the one that has accepted the command. */
function schemaRefusalOf(machine: StateMachine, schemas: readonly string[], command: unknown, check: CommandCheck) {
  const { checker } = machine;
  if (!checker) return v.is(machine.command, command) ? undefined : 'its schema refuses the command';
  if (checker.schema === null || checker.schema === check.schema) return undefined;
  const at = schemas.indexOf(check.schema);
  const isNewer = checker.version > (check.version ?? 1) || (at >= 0 && at < schemas.indexOf(checker.schema));
  return isNewer ? undefined : checker.refusalOf(command, check);
}

/** Why this code cannot have the result that the leader had for a command, if it cannot. */
function refusalOf(
  machine: StateMachine,
  schemas: readonly string[],
  entry: Rehearsed & { readonly command: unknown },
) {
  const { command, error, version = 1, check = { schema: '', version } } = entry;
  if (typeof error === 'string') return undefined;
  // A leader that rehearses has accepted the command already, but its checker must still see what it applies.
  const refusal = (error === null || entry.check) && schemaRefusalOf(machine, schemas, command, check);
  if (refusal && error === null) return refusal;
  const since = machine.since?.(command) ?? 1;
  return since > version ? `since returns ${since}, but version ${version} has accepted the command` : undefined;
}

/**
 * Applies committed entries, one after the other. The result depends only on the log, so all servers agree on which
 * sessions have expired: when a new session would exceed `maxSessions`, the least recently active one is closed.
 * Consecutive commands of one client share one update of the session map.
 */
export class EntryApplier {
  readonly #machine: StateMachine;
  readonly #maxSessions: number;
  readonly #schemas: readonly string[];
  #state: unknown;
  #sessions: ReplicatedState['sessions'];
  #active: Active | undefined;

  /** `schemas`: the fingerprints of the server's schemas, the oldest first. */
  constructor(
    machine: StateMachine,
    { state, sessions }: ReplicatedState,
    maxSessions: number,
    schemas: readonly string[] = [],
  ) {
    this.#schemas = schemas;
    this.#machine = machine;
    this.#maxSessions = maxSessions;
    this.#state = state;
    this.#sessions = sessions;
  }

  apply(entry: (Entry | InternalEntry) & Rehearsed, index: number): ApplyResult {
    if (entry.kind === 'noop' || entry.kind === 'configuration') return NOTHING;
    if (entry.kind === 'session') return this.#register(index, entry.owner);
    const { clientId, sequenceNum, command } = entry;
    const session = this.#sessionOf(clientId);
    // A lower number belongs to a late copy of a command that was applied and answered.
    if (!session || sequenceNum < session.answeredBelow) return { status: 'SESSION_EXPIRED' };
    const { responses } = session;
    if (responses.has(sequenceNum)) return { status: 'OK', response: responses.get(sequenceNum), repeated: true };
    const refusal = refusalOf(this.#machine, this.#schemas, entry);
    if (refusal) return { status: 'UNAPPLIED', error: refusal };
    const result =
      typeof entry.error === 'string'
        ? new CommandFailure(entry.error)
        : tryCommand(this.#machine, this.#state, command, index);
    const error = result instanceof CommandFailure ? result.error : undefined;
    if (error !== undefined && entry.error === null) return { status: 'UNAPPLIED', error };
    const [state, response] = result instanceof CommandFailure ? [this.#state, { error }] : result;
    this.#state = state;
    if (entry.answeredBelow > session.answeredBelow) {
      forget(session, entry.answeredBelow);
      session.answeredBelow = entry.answeredBelow;
    }
    responses.set(sequenceNum, response);
    session.isChanged = true;
    if (error !== undefined) return { status: 'OK', response, repeated: false, error };
    return { status: 'OK', response, repeated: false };
  }

  /** Returns the replicated state after all entries. */
  finish(): ReplicatedState {
    this.#settle();
    return { state: this.#state, sessions: this.#sessions };
  }

  #register(index: number, owner: string | undefined): ApplyResult {
    this.#settle();
    if (this.#sessions.size >= this.#maxSessions)
      this.#sessions = this.#sessions.delete(this.#sessions.keySeq().first() as number);
    this.#sessions = this.#sessions.set(index, { answeredBelow: 0, responses: immutableMap(), ...ownerField(owner) });
    return { status: 'OK', response: index, repeated: false };
  }

  #sessionOf(clientId: number): Active | undefined {
    if (this.#active?.clientId === clientId) return this.#active;
    this.#settle();
    const session = this.#sessions.get(clientId);
    if (!session) return undefined;
    const { answeredBelow, responses, owner } = session;
    this.#active = { clientId, owner, responses: responses.asMutable(), answeredBelow, isChanged: false };
    return this.#active;
  }

  /** Stores the changed session as the most recently used one. */
  #settle(): void {
    const active = this.#active;
    this.#active = undefined;
    if (!active?.isChanged) return;
    const { clientId, answeredBelow, responses, owner } = active;
    const session = { answeredBelow, responses: responses.asImmutable(), ...ownerField(owner) };
    this.#sessions = this.#sessions.delete(clientId).set(clientId, session);
  }
}
