// The layout of a node's table. NAME is `id/resource`.
//
//   identity        the format, and the identity of this storage
//   open/NAME       the row of an unfinished part
//   done/NAME       the row of a finished part
//   due/TIME/NAME   finished parts, in the order of their expiry
//   key/KEY         the first participant on this node that had the key
//   run/KEY         the transaction that this node coordinates for the key
//   epoch/EPOCH     each start of this host
//   floor/EPOCH     the highest erased counter of one start of a coordinator
//   copied/STORE    how far the keys have been copied to a store of shared decisions

import { type Address, actorOf, SynodError } from '@synod/protocol';
import type { DurableState } from '@synod/protocol/internal/host';
import type { Header } from '../messages.ts';
import type { Decision } from '../types.ts';
import type { Journal } from './journal.ts';

export const TABLE = '#transactions';

/** Format 1 opens unchanged. It differs only in that no open part has `votesByNode`. */
const FORMAT = 2;
const TIME_DIGITS = 16;

export interface PartName {
  readonly id: string;
  readonly self: Address;
}

/** The record of a coordinator or participant. */
export interface Row extends PartName {
  readonly header: Header;
  readonly since: number;
  /** The durable fields of the chart. */
  chart?: DurableState;
  /** Stored before `prepare` is called. Without it, the resource never hears of the transaction. */
  operation?: Uint8Array;
  decision?: Decision;
  /** Set if `resolve` made the decision. */
  isImposed?: true;
  reason?: string | undefined;
  finishedAt?: number | undefined;
}

export const nameOf = ({ id, self }: PartName): string => `${id}/${actorOf(self)}`;

/**
 * A process without a record presumes abort, even of a commit that it has erased.
 * So an abort counts only if it reached a resource, or was imposed.
 */
export const provenDecision = ({ decision, operation, isImposed }: Row): Decision | undefined =>
  decision === 'commit' || operation || isImposed ? decision : undefined;

const epochOf = (id: string) => id.slice(0, id.lastIndexOf('-'));
const floorKey = (id: string) => `floor/${epochOf(id)}`;
const counterOf = (id: string) => Number(id.slice(id.lastIndexOf('-') + 1));
const duePrefix = (time: number) => `due/${String(Math.max(0, Math.ceil(time))).padStart(TIME_DIGITS, '0')}/`;

/** Participants are due later, because the coordinator normally makes them forget. */
function dueKey(row: Row): string {
  const { self, header, finishedAt = 0 } = row;
  return duePrefix(finishedAt + (self === header.coordinator ? 0 : 2 * header.prepareTimeoutMs)) + nameOf(row);
}

export class Store {
  readonly identity: string;
  readonly #journal: Journal;
  readonly #epoch: string;
  #counter = 0;

  /** `token` is unique to this start. No id may be used before the journal is durable. */
  constructor(journal: Journal, token: string) {
    const stored = journal.get<{ format: number; identity: string }>('identity');
    if (stored && ![1, FORMAT].includes(stored.format))
      throw new SynodError('STORAGE_VERSION', `The stored transactions have format ${stored.format}; upgrade Synod.`);
    this.#journal = journal;
    this.identity = stored?.identity ?? token;
    this.#epoch = `${this.identity}-${token}`;
    if (stored?.format !== FORMAT) journal.set('identity', { format: FORMAT, identity: this.identity });
    journal.set(`epoch/${this.#epoch}`, 0);
  }

  nextId(): string {
    return `${this.#epoch}-${++this.#counter}`;
  }

  /** False for an id of another storage, or of a start that a restored backup does not know. */
  hasIssued(id: string): boolean {
    return this.#journal.get(`epoch/${epochOf(id)}`) !== undefined;
  }

  mayHaveErased(id: string): boolean {
    return counterOf(id) <= (this.#journal.get<number>(floorKey(id)) ?? 0);
  }

  markErased(id: string): void {
    if (!this.mayHaveErased(id)) this.#journal.set(floorKey(id), counterOf(id));
  }

  async openRows(): Promise<Row[]> {
    return this.#rows(await this.#journal.keys('open/', 'open/', Number.MAX_SAFE_INTEGER));
  }

  finishedRow(name: string): Row | undefined {
    const row = this.#journal.get<Row>(`done/${name}`);
    return row && { ...row };
  }

  async finishedRowsOf(id: string): Promise<Row[]> {
    return this.#rows(await this.#journal.keys(`done/${id}/`, `done/${id}/`, Number.MAX_SAFE_INTEGER));
  }

  /** A page of the parts that finished before `time`. `next` is the start of the next page, if there is one. */
  async finishedBefore(time: number, limit: number, from = 'due/') {
    const end = duePrefix(time);
    const keys = (await this.#journal.keys('due/', from, limit + 1)).filter((key) => key < end);
    return { names: keys.slice(0, limit).map((key) => key.slice(end.length)), next: keys[limit] };
  }

  save(row: Row): void {
    if (row.finishedAt === undefined) return this.#journal.set(`open/${nameOf(row)}`, { ...row });
    this.#journal.set(`open/${nameOf(row)}`, undefined);
    this.#journal.set(`done/${nameOf(row)}`, { ...row });
    this.#journal.set(dueKey(row), 0);
  }

  /** Makes a finished part unfinished, and returns its new row. */
  reopen(row: Row): Row {
    const open = { ...row, finishedAt: undefined };
    this.#removeFinished(row);
    this.save(open);
    return open;
  }

  erase(row: Row): void {
    const { id, self, header } = row;
    this.markErased(id);
    if (header.key !== undefined) {
      const holder = this.holderOf(header.key);
      if (holder?.id === id && holder.self === self) this.#journal.set(`key/${header.key}`, undefined);
      if (self === header.coordinator && this.runOf(header.key) === id) this.setRun(header.key, undefined);
    }
    this.#removeFinished(row);
  }

  holderOf(key: string): PartName | undefined {
    return this.#journal.get(`key/${key}`);
  }

  /** Binds the key of a stored participant to it, if the key is free. Returns the key's holder. */
  bind({ id, self, header: { key } }: Row): PartName {
    const holder = key === undefined ? { id, self } : this.holderOf(key);
    if (!holder) this.#journal.set(`key/${key}`, { id, self });
    return holder ?? { id, self };
  }

  runOf(key: string): string | undefined {
    return this.#journal.get(`run/${key}`);
  }

  setRun(key: string, id: string | undefined): void {
    this.#journal.set(`run/${key}`, id);
  }

  #rows(keys: readonly string[]): Row[] {
    return keys.flatMap((key) => this.#journal.get<Row>(key) ?? []);
  }

  #removeFinished(row: Row): void {
    this.#journal.set(`done/${nameOf(row)}`, undefined);
    this.#journal.set(dueKey(row), undefined);
  }
}
