import { type Address, address, type Message, nodeOf, type Protocol } from '@synod/protocol';
import { type CoordinatorContext, coordinator } from '../coordinator.ts';
import { type ChartRecord, type CommitRole, stepChart } from '../hosting.ts';
import { type Branch, toCoordinator } from '../messages.ts';
import { type ParticipantContext, participant } from '../participant.ts';

// One entry of a simulated shard's log.
// The store has its own entries, with real keys and leases; both step the charts with `stepChart`.

/** A transaction's part on one shard: the keys that it locks, and how the shard votes. */
export interface TransactionPart {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly holds: boolean;
  /** Whether the shard refuses to execute the transaction's `success` branch. */
  readonly isImpossible: boolean;
}

export interface ShardRecord extends ChartRecord {
  readonly role: CommitRole;
  /** The transaction: its coordinator's node, and the index of the entry that began it. */
  readonly id: string;
}

export interface ShardDurable {
  /** The index of the last entry. */
  readonly index: number;
  /** By role and transaction, the oldest first. */
  readonly records: Readonly<Record<string, ShardRecord>>;
  /** For oracles: the commit records that this shard has ever written, by transaction. */
  readonly decisions: Readonly<Record<string, Branch>>;
  /** For oracles: the parts that this shard has done, in order. */
  readonly done: readonly { readonly id: string; readonly branch: Branch; readonly part: TransactionPart }[];
}

export interface ShardSettings {
  readonly retryMs: number;
  readonly keepMs: number;
  readonly maxTimeouts: number;
  /** The most participants that hold locks or wait for them. */
  readonly maxQueue: number;
}

export interface ShardContext extends ShardDurable {
  readonly self: Address;
  readonly settings: ShardSettings;
}

/** The pieces of a shard that mutants replace. */
export interface ShardLogic extends Readonly<Record<CommitRole, Protocol>> {
  conflict(a: TransactionPart, b: TransactionPart): boolean;
  readonly stepChart: typeof stepChart;
}

export const partsConflict = (a: TransactionPart, b: TransactionPart): boolean =>
  a.writes.some((key) => b.reads.includes(key) || b.writes.includes(key)) ||
  b.writes.some((key) => a.reads.includes(key));

export const shardLogic: ShardLogic = { coordinator, participant, conflict: partsConflict, stepChart };

export const coordinatorAddressOf = (id: string): Address => address('shard', id.slice(0, id.indexOf('.')));
export const transactionPartOf = ({ context }: ShardRecord): TransactionPart =>
  (context as ParticipantContext).part as TransactionPart;

/** The participants that hold locks or wait for them, the oldest first. */
export const lockQueueOf = ({ records }: ShardDurable): readonly ShardRecord[] =>
  Object.values(records).filter(({ value }) => value === 'waiting' || value === 'prepared');

/** The participants that block this one. A participant never overtakes an earlier conflicting one. */
export const blockersOf = (record: ShardRecord, queue: readonly ShardRecord[], conflicts = partsConflict) =>
  queue.slice(0, queue.indexOf(record)).filter((each) => conflicts(transactionPartOf(each), transactionPartOf(record)));

export class ShardEntry {
  state: ShardContext;
  readonly send: { readonly to: Address; readonly message: Message & { readonly id: string } }[] = [];
  readonly #hosted: ShardLogic;

  constructor(before: ShardContext, pieces: ShardLogic) {
    this.state = { ...before, index: before.index + 1 };
    this.#hosted = pieces;
  }

  begin(participants: readonly Address[], parts: readonly TransactionPart[]): void {
    const { self, index, settings } = this.state;
    const input = { participants, parts, maxTimeouts: settings.maxTimeouts };
    this.step('coordinator', `${nodeOf(self)}.${index}`, { type: 'transaction.begin' }, input);
  }

  receive(id: string, from: Address, message: Message): void {
    const role = message.type in toCoordinator ? 'coordinator' : 'participant';
    const isRefused =
      !this.state.records[`${role} ${id}`] && lockQueueOf(this.state).length >= this.state.settings.maxQueue;
    this.step(role, id, { ...message, from });
    if (role === 'coordinator') return;
    const record = this.state.records[`${role} ${id}`];
    if (record?.value === 'committing') this.#redo(record);
    else if (isRefused) this.step(role, id, { type: 'locks.refused', reason: 'busy' });
  }

  /** Grants locks to all participants that are next in line. */
  grant(): void {
    const queue = lockQueueOf(this.state);
    const isFree = (each: ShardRecord) => blockersOf(each, queue, this.#hosted.conflict).length === 0;
    const next = queue.find((each) => each.value === 'waiting' && isFree(each));
    if (!next) return;
    const { holds, isImpossible } = transactionPartOf(next);
    const success = { reads: 0, ...(isImpossible && { refusal: 'impossible' }) };
    this.step('participant', next.id, { type: 'locks.granted', holds, success, failure: { reads: 0 } });
    this.grant();
  }

  step(role: CommitRole, id: string, event: Message & Readonly<Record<string, unknown>>, input?: object): void {
    const { self, index, records: before, decisions } = this.state;
    const name = `${role} ${id}`;
    const { machine } = this.#hosted[role];
    const step = { role, machine, record: before[name], event, index, coordinator: coordinatorAddressOf(id), input };
    const { record, sent } = this.#hosted.stepChart(step);
    const { [name]: _, ...others } = before;
    const branch = role === 'coordinator' && !decisions[id] && (record?.context as CoordinatorContext)?.branch;
    this.state = {
      ...this.state,
      records: record ? { ...before, [name]: { role, id, ...record } } : others,
      ...(branch && { decisions: { ...decisions, [id]: branch } }),
    };
    // Messages addressed to this shard are handled at once, as part of the same log entry.
    for (const { to, message } of sent)
      if (to === self) this.receive(id, self, message);
      else this.send.push({ to, message: { ...message, id } });
  }

  #redo(record: ShardRecord): void {
    const { id } = record;
    const branch = (record.context as ParticipantContext).branch as Branch;
    this.state = { ...this.state, done: [...this.state.done, { id, branch, part: transactionPartOf(record) }] };
    this.step('participant', id, { type: 'redo.done', result: this.state.index });
  }
}
