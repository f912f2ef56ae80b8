import { actorOf, nodeOf } from '@synod/protocol';
import { validateMessage } from '@synod/protocol/internal/host';
import { wallTime } from '@synod/runtime/internal/hosting';
import { CHARTS } from '../charts.ts';
import { splitError } from '../errors.ts';
import type { Records } from '../leftovers.ts';
import { type ChartItem, type Header, type Inquiry, isId, processesOf, storageOf, workOf } from '../messages.ts';
import type { Held } from '../resources.ts';
import type { HostContext } from './context.ts';
import { Coordinator } from './coordinator.ts';
import { sendProfile } from './directory.ts';
import type { Part, PartOwner } from './part.ts';
import { Participant } from './participant.ts';
import { nameOf, type PartName, provenDecision, type Row } from './store.ts';

/** The coordinators and participants of one node. It finds, restores or starts the receiver of each message. */
export class Parts implements PartOwner, Records {
  readonly open = new Map<string, Part>();
  readonly forgetting = new Map<string, Part>();
  isClosing = false;
  decided: (row: Row) => void = () => {};
  readonly #host: HostContext;

  constructor(host: HostContext) {
    this.#host = host;
  }

  create(row: Row): Part {
    return new (row.self === row.header.coordinator ? Coordinator : Participant)(this.#host, this, row);
  }

  /** The row may not be durable yet. */
  rowOf(part: PartName): Row | undefined {
    return this.open.get(nameOf(part))?.row ?? this.#host.store.finishedRow(nameOf(part));
  }

  /** This node's rows of a transaction. They may not be durable yet. */
  async rowsOf(id: string): Promise<Row[]> {
    const { journal, store, node } = this.#host;
    const open = [...this.open.values()].find(({ row }) => row.id === id);
    await journal.settled();
    const header = (open?.row ?? (isId(id) ? await store.finishedRowsOf(id) : [])[0])?.header;
    const local = header ? processesOf(header).filter((each) => nodeOf(each) === node) : [];
    return local.flatMap((self) => this.rowOf({ id, self }) ?? []);
  }

  /**
   * A participant refuses ids below one that it has erased.
   * So a coordinator's record stays while an earlier one still asks for votes.
   */
  mustKeep({ self, header, since }: Row): boolean {
    if (self !== header.coordinator) return false;
    for (const { isCoordinator, isUncertain, row } of this.open.values())
      if (isCoordinator && !isUncertain && !row.decision) return row.since <= since;
    return false;
  }

  *unfinished() {
    for (const { row } of this.open.values()) yield { id: row.id, resource: actorOf(row.self) };
  }

  finish(held: Held): boolean {
    const { store, resources, node } = this.#host;
    const name = nameOf({ id: held.id, self: `${held.resource}@${node}` });
    const row = isId(held.id) && resources.owns(held) ? store.finishedRow(name) : undefined;
    if (!row?.operation) return false;
    this.forgetting.delete(name);
    this.create(store.reopen(row)).resume();
    return true;
  }

  receive(item: ChartItem): void {
    const part = this.#find(nameOf({ id: item.id, self: item.to })) ?? this.#start(item);
    if (!part || !processesOf(part.row.header).includes(item.from)) return;
    const proven = provenDecision(part.row);
    if (proven && item.proven && proven !== item.proven) {
      const { code, message } = splitError(item.id);
      this.#host.runtime.warn(code, message);
    }
    const { message } = validateMessage(part.stepper.protocol, item.message);
    if (message && this.#admits(part, message.type)) part.receive(item);
  }

  /** Reports on the first transaction that had the key of the given one. */
  answer({ id, from, to }: Inquiry): void {
    const { store, journal, endpoint } = this.#host;
    const asked = this.rowOf({ id, self: to });
    if (asked?.header.coordinator !== from) return;
    const holder = store.bind(asked);
    const row = this.rowOf({ id: holder.id, self: to }) ?? this.rowOf(holder);
    if (!row) return;
    const isApplied = row.finishedAt !== undefined || !row.operation;
    const progress = {
      first: row.id,
      work: workOf(row.header),
      decision: row.decision,
      proven: provenDecision(row),
      reason: row.reason,
      isApplied,
    };
    journal.whenDurable(() => endpoint.send(nodeOf(from), { kind: 'report', id, from: to, to: from, ...progress }));
  }

  #find(name: string): Part | undefined {
    const running = this.open.get(name) ?? this.forgetting.get(name);
    if (running) return running;
    const row = this.#host.store.finishedRow(name);
    return row && this.create(row).restore();
  }

  /** The charts tolerate lost messages, so dropping one is always safe. */
  #admits({ isOpen, row }: Part, type: string): boolean {
    const { finishedAt } = row;
    const { runtime, settings } = this.#host;
    if (type === 'Locked' || type === 'Refused' || type === 'Done') return false;
    if (type !== 'FinishedRequest' && type !== 'Forget') return true;
    if (isOpen || this.mustKeep(row)) return false;
    return finishedAt === undefined || finishedAt + settings.keyTtlMs <= wallTime(runtime.clock);
  }

  /** Starts a chart without a record, which presumes that it never voted or decided. */
  #start(item: ChartItem): Part | undefined {
    const { id, to, header, message } = item;
    if (!header || !processesOf(header).includes(to)) return undefined;
    const isRequest = message.type === CHARTS[header.protocol].request;
    // Parts that cannot be stored would pile up in memory, while the other resources hold their locks.
    if (this.#host.journal.failure)
      return isRequest ? this.#voteNo(item, `${to} is on a node whose storage fails.`) : undefined;
    const mayPresume = this.#mayPresume(item, header);
    if (isRequest && (!mayPresume || !this.#host.settings.resources.has(actorOf(to))))
      sendProfile(this.#host, nodeOf(item.from));
    if (mayPresume && message.type === 'FinishedRequest') return this.#consent(item);
    if (mayPresume) return this.create({ id, self: to, header, since: wallTime(this.#host.runtime.clock) }).start();
    const reason = `${this.#host.node} no longer has the storage on which a transaction began.`;
    this.#host.runtime.warn('TRANSACTION_STORAGE_REPLACED', `${reason} Look at inDoubt() on the other nodes.`);
    return isRequest ? this.#voteNo(item, reason) : undefined;
  }

  /** This vote is not recorded. It counts only while the coordinator is still free to abort. */
  #voteNo({ id, from, to }: ChartItem, reason: string): undefined {
    const message = { type: 'Vote', vote: 'no' };
    this.#host.endpoint.send(nodeOf(from), { kind: 'chart', id, from: to, to: from, message, reason });
  }

  /** Gives the answer of a forgotten chart. A new row would start another round of forgetting. */
  #consent({ id, from, to }: ChartItem): undefined {
    const { store, journal, endpoint } = this.#host;
    store.markErased(id);
    const message = { type: 'Finished' };
    journal.whenDurable(() => endpoint.send(nodeOf(from), { kind: 'chart', id, from: to, to: from, message }));
  }

  /** A missing record proves nothing on another storage than the one that the transaction knew. */
  #mayPresume({ id, from, to, message: { type } }: ChartItem, header: Header): boolean {
    const { store } = this.#host;
    if (to === header.coordinator) return type === 'FinishedRequest' || store.hasIssued(id);
    // This coordinator has aborted, has all acknowledgements, or was told by `resolve` that the earlier storage is
    // lost.
    if (type === 'FinishedRequest' && header.protocol === 'two-phase' && from === header.coordinator) return true;
    const storage = storageOf(id, header, to);
    return storage === store.identity || storage === '' || type === 'Abort';
  }
}
