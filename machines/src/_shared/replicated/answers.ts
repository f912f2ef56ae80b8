import { type Address, assert } from '@synod/protocol';
import type { Map as ImmutableMap } from 'immutable';
import type {
  ClientReply,
  ClientRequest,
  Entry,
  InternalEntry,
  RegisterClient,
  RegisterClientReply,
} from './messages.ts';
import { type ApplyResult, EntryApplier, ownerField, type ReplicatedState } from './sessions.ts';
import type { StateMachine } from './state-machine.ts';

// Client requests and replies of a replicated log (Ongaro's dissertation, chapter 6).

type Reply = RegisterClientReply | ClientReply;
type Applied = Exclude<ApplyResult, { readonly status: 'UNAPPLIED' }>;

/** An applied entry, as emitted to the embedder. */
export interface AppliedEntry<E extends Entry | InternalEntry = Entry> {
  readonly index: number;
  readonly entry: E;
  readonly response: unknown;
}

/** Builds the log entry for a client's request. */
export function entryForRequest(request: RegisterClient | ClientRequest): Entry {
  if (request.type === 'RegisterClient') return { kind: 'session', ...ownerField(request.owner) };
  const { clientId, sequenceNum, answeredBelow, command } = request;
  return { kind: 'command', clientId, sequenceNum, answeredBelow, command };
}

/** Builds the refusal of a server that is not the leader. It names the leader, if known. */
export const notLeaderReply = (entry: Entry | InternalEntry, leaderHint: Address | null): Reply =>
  entry.kind === 'command'
    ? { type: 'ClientReply', status: 'NOT_LEADER', sequenceNum: entry.sequenceNum, leaderHint }
    : { type: 'RegisterClientReply', status: 'NOT_LEADER', leaderHint };

interface Server {
  readonly replicated: ReplicatedState;
  /** By log index, the client that waits for the entry to be applied. */
  readonly waiting: ImmutableMap<number, Address>;
  readonly settings: { readonly maxSessions: number };
  readonly schemas?: readonly string[];
}

/**
 * Applies committed entries, starting at index `first`, and replies to the clients that wait for them. The returned
 * `outcomes` has one result per applied entry. It ends before an entry that this server's code cannot apply.
 */
export function applyEntries<E extends Entry | InternalEntry>(
  machine: StateMachine,
  server: Server,
  entries: readonly E[],
  first: number,
) {
  let { waiting } = server;
  const application = new EntryApplier(machine, server.replicated, server.settings.maxSessions, server.schemas);
  const send: { to: Address; message: Reply }[] = [];
  const applied: AppliedEntry<E>[] = [];
  const outcomes: Applied[] = [];
  for (const entry of entries) {
    const index = first + outcomes.length;
    const outcome = application.apply(entry, index);
    if (outcome.status === 'UNAPPLIED') {
      const unapplied = { index, error: outcome.error };
      return { change: { replicated: application.finish(), waiting, unapplied }, send, applied, outcomes };
    }
    if (outcome.status === 'OK' && !outcome.repeated) applied.push({ index, entry, response: outcome.response });
    const to = waiting.get(index);
    if (to) {
      waiting = waiting.delete(index);
      send.push({ to, message: replyTo(entry, outcome) });
    }
    outcomes.push(outcome);
  }
  return { change: { replicated: application.finish(), waiting }, send, applied, outcomes };
}

function replyTo(entry: Entry | InternalEntry, outcome: Applied): Reply {
  const { status } = outcome;
  if (entry.kind === 'command') {
    const { sequenceNum } = entry;
    const result = status === 'OK' ? { status, sequenceNum, response: outcome.response } : { status, sequenceNum };
    return { type: 'ClientReply', ...result };
  }
  assert(status === 'OK', 'to register is never refused');
  return { type: 'RegisterClientReply', status, clientId: outcome.response as number };
}
