import { type Address, type NodeView, nodeOf, type Protocol, Sequence } from '@synod/protocol';
import * as v from 'valibot';
import type { StateValue } from 'xstate';
import { DrivenMachine, engineOf, type DrivenStep as OutcomeOf } from '../../../test/support/driven.ts';
import type { StateMachine } from '../../_shared/replicated/index.ts';
import type { Ballot } from '../../paxos/ballot.ts';
import type { ReplicaContext, ReplicaInput, ReplicaSettings } from '../context.ts';
import type {
  Accept,
  Entry,
  PaxosMessage,
  Prepare,
  PromiseMessage,
  Proposal,
  ReplicaMessage,
  SlotProposal,
} from '../messages.ts';
import { multiPaxos } from '../protocol.ts';
import type { ReplicaEmitted } from '../rules.ts';

export { only, sent } from '../../../test/support/driven.ts';
export { client } from '../../../test/support/scripted-cluster.ts';

// Replicas driven by step() alone: no runtime, no clock.
// The test says what is delivered, what is lost, and who crashes when.

/** The replicated state machine of the tests: a list of words. Its response is the number of words. */
export const journal: StateMachine<readonly string[], string, number> = {
  initial: [],
  apply: (words, word) => [[...words, word], words.length + 1],
  command: v.string(),
  bytes: (word) => word.length,
};
export const protocol = multiPaxos(journal);

export const at = (node: string): Address => `replica@${node}`;
export const [n1, n2, n3, n4, n5] = ['n1', 'n2', 'n3', 'n4', 'n5'].map(at) as [
  Address,
  Address,
  Address,
  Address,
  Address,
];

// --- Messages ---

export const b = (round: number, proposer: Address = n2): Ballot => ({ round, proposer });
export const noop: Entry = { kind: 'noop' };
export const word = (command: string, sequenceNum = 1, clientId = 1, answeredBelow = 0): Entry => ({
  kind: 'command',
  clientId,
  sequenceNum,
  answeredBelow,
  command,
});
export const proposal = (ballot: Ballot, entry: Entry): Proposal => ({ ballot, entry });
export const prepare = (ballot: Ballot, chosenThrough = 0): Prepare => ({ type: 'Prepare', ballot, chosenThrough });
export const promise = (ballot: Ballot, accepted: readonly SlotProposal[] = [], chosenThrough = 0): PromiseMessage => ({
  type: 'Promise',
  ballot,
  accepted: [...accepted],
  chosenThrough,
});
export const accept = (ballot: Ballot, slot: number, entry: Entry, chosenThrough = 0): Accept => ({
  type: 'Accept',
  ballot,
  slot,
  entry,
  chosenThrough,
});
export const heartbeat = (ballot: Ballot, chosenThrough = 0): PaxosMessage => ({
  type: 'Heartbeat',
  ballot,
  chosenThrough,
});
export const accepted = (ballot: Ballot, slot: number): PaxosMessage => ({ type: 'Accepted', ballot, slot });
export const nack = (promised: Ballot): PaxosMessage => ({ type: 'Nack', promised });
export const ping: PaxosMessage = { type: 'Ping' };
export const pong: PaxosMessage = { type: 'Pong' };
export const catchUp = (first: number, chosen: readonly Proposal[], chosenThrough = 0): PaxosMessage => ({
  type: 'CatchUp',
  first,
  chosen: [...chosen],
  chosenThrough,
});
export const register = { type: 'RegisterClient' } as const;
export const request = (command: string, sequenceNum = 1, clientId = 1, answeredBelow = 0) =>
  ({ type: 'ClientRequest', clientId, sequenceNum, answeredBelow, command }) as const;
export type Incoming = PaxosMessage | typeof register | ReturnType<typeof request>;

// --- One replica -------------------------------------------------------------------------------------------------

export type Snapshot = { readonly value: StateValue; readonly context: ReplicaContext };
export interface ReplicaTypes {
  readonly snapshot: Snapshot;
  readonly incoming: Incoming;
  readonly outgoing: ReplicaMessage;
  readonly emitted: ReplicaEmitted;
  readonly timer: TimerName;
}
export type Outcome = OutcomeOf<ReplicaTypes>;

export type TimerName = 'leaderTimeout' | 'heartbeatInterval';
export type State = 'passive' | 'preparing' | 'leading' | 'disconnected';

export interface ReplicaOptions extends Partial<ReplicaSettings> {
  readonly self?: Address;
  /** Replicas in the cluster. Default 3. */
  readonly size?: number;
  readonly seed?: number;
  readonly promised?: Ballot;
  readonly log?: readonly (Proposal | null)[];
  readonly chosenThrough?: number;
  /** A protocol variant to run instead of the default. */
  readonly of?: Protocol;
}

export const members = (size: number): Address[] => Array.from({ length: size }, (_, index) => at(`n${index + 1}`));

export class Replica extends DrivenMachine<ReplicaTypes> {
  readonly peers: readonly Address[];

  constructor(options: ReplicaOptions = {}) {
    const { self = n1, size = 3, seed = 1, promised, log, chosenThrough, of = protocol, ...settings } = options;
    const peers = members(size).filter((member) => member !== self);
    const recovered = {
      ...(promised && { promised }),
      ...(log && { log: Sequence.from(log) }),
      ...(chosenThrough !== undefined && { chosenThrough }),
    };
    const input: ReplicaInput = { self, peers, seed, recovered, ...settings };
    super(engineOf(of.machine), input);
    this.peers = peers;
  }

  get state(): State {
    const { value } = this.snapshot;
    return (typeof value === 'string' ? value : Object.keys(value)[0]) as State;
  }

  get value() {
    return this.snapshot.value;
  }

  /** By slot, what is accepted: a word, `-` for a no-op, `+` for a session, nothing for a gap. */
  get slots(): readonly string[] {
    return [...this.context.log].map((each) => {
      if (!each) return '';
      return each.entry.kind === 'command' ? String(each.entry.command) : each.entry.kind === 'noop' ? '-' : '+';
    });
  }

  get words(): readonly string[] {
    return this.context.replicated.state as readonly string[];
  }
}

/** A replica that has just started. */
export const passive = (options: ReplicaOptions = {}): Replica => new Replica(options);

/** A replica whose leader timeout has run out, once. */
export function preparing(options: ReplicaOptions = {}): Replica {
  const replica = new Replica(options);
  replica.fire('leaderTimeout');
  return replica;
}

/** A leader elected by a bare majority whose promises reported no accepted proposals. */
export function leading(options: ReplicaOptions = {}): Replica {
  const replica = preparing(options);
  const needed = Math.floor((replica.peers.length + 1) / 2);
  for (const peer of replica.peers.slice(0, needed)) replica.deliver(peer, promise(own(replica)));
  return replica;
}

/** A replica whose first ballot nobody has answered. */
export function disconnected(options: ReplicaOptions = {}): Replica {
  const replica = preparing(options);
  replica.fire('leaderTimeout');
  return replica;
}

/** The ballot of a replica that prepares or leads. */
export const own = ({ context }: Replica): Ballot => context.promised as Ballot;

export const inState: Readonly<Record<State, (options?: ReplicaOptions) => Replica>> = {
  passive,
  preparing,
  leading,
  disconnected,
};
export const states = Object.keys(inState) as readonly State[];

export const viewOf = (replica: Replica, up = true): NodeView<ReplicaContext> => ({
  node: nodeOf(replica.self),
  actor: replica.self,
  role: 'replica',
  up,
  value: replica.value,
  context: replica.context,
});
