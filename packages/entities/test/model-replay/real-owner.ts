import { address } from '@synod/protocol';
import { createSystem, createVirtualClock, type LogEntry, type System, type VirtualClock } from '@synod/runtime';
import { internalsOf, storageFullError } from '@synod/runtime/internal/hosting';
import { onTestFinished } from 'vitest';
import type { SqlRuns, SqlTransaction } from '../../src/contract/sql-runs.ts';
import type { EntityRow, EntityTable, EntityWrite } from '../../src/contract/store.ts';
import { ReceiverVersions } from '../../src/owner/receiver-versions.ts';
import { ActiveEntities } from '../../src/owner/shards/active-entities.ts';
import { EntityServer } from '../../src/owner/shards/server.ts';
import { Attempt } from '../../src/owner/start/attempt.ts';
import type { EntityOperation } from '../../src/requests/requests.ts';
import { readEntitySettings } from '../../src/settings/settings.ts';
import { storeUnavailableError } from '../../src/shared/errors.ts';
import { BatchedTable } from '../../src/table/batched-table.ts';
import { spaceRulesAfter } from '../../src/table/full-disk.ts';
import { entityActorName } from '../../src/values/ids.ts';
import { machine, resultText, type SqlClient, writeText } from './entity.ts';

// All that the replay knows of the real owner's interface.

const ID = '1';
const SHARD = 0;
const TIMEOUT_MS = 1;

export const CONNECTION_LOST = new Error('connection lost');
export const DISK_FULL = storageFullError('db');

/** A call to the table that waits for the test. */
export type StoreCall = { fail(error: unknown): void } & (
  | { readonly type: 'Load'; answer(row: EntityRow | undefined, token: number): void }
  | { readonly type: 'Commit'; readonly write: EntityWrite; answer(isStored: boolean): void }
);

/** The owner that has last had a reason to load its entity. */
let loading: RealOwner | undefined;

/** A server closes and drains only whole shards, so the replay needs the entity itself. Call it in each test. */
export function trackEntities(): void {
  const { add } = ActiveEntities.prototype;
  ActiveEntities.prototype.add = function (entity) {
    if (loading) loading.entity = entity;
    add.call(this, entity);
  };
  // The models omit the writes that count the repetitions of unfinished work.
  const { count } = Attempt.prototype;
  Attempt.prototype.count = async () => {};
  onTestFinished(() => {
    Attempt.prototype.count = count;
    ActiveEntities.prototype.add = add;
  });
}

const refusal = new Error('the write is refused');
let requests = 0;

/** An `EntityServer` with one shard and one entity, whose table answers only when the test says so. */
export class RealOwner {
  /** The calls to the table, and the texts of all calls, answers and logged errors. The replay removes them. */
  readonly calls: StoreCall[] = [];
  readonly outputs: string[];
  readonly isDiskFull: boolean;
  /** The latest activation of the entity. */
  entity: { close(): void; drain(): unknown } | undefined;
  readonly #system: System;
  readonly #clock: VirtualClock;
  readonly #lookUps: (() => void)[] = [];
  /** The calls of the function of `fromSql` that have not ended. */
  readonly #functions: { signal: AbortSignal; resolve(): void; reject(error: Error): void }[] = [];
  #server: EntityServer;

  static async start(node: string, isDiskFull: boolean): Promise<RealOwner> {
    // Timers fire, but the time stands still. So an entity has no pause after a failure, as in the models.
    const clock = { ...createVirtualClock(), now: () => 0, wall: () => 0 };
    const errors: string[] = [];
    const log = ({ level, text }: LogEntry) => level === 'error' && errors.push(text);
    return new RealOwner(await createSystem({ node, clock, seed: 1, log }), clock, isDiskFull, errors);
  }

  private constructor(system: System, clock: VirtualClock, isDiskFull: boolean, outputs: string[]) {
    this.#system = system;
    this.#clock = clock;
    this.isDiskFull = isDiskFull;
    this.outputs = outputs;
    // The function of `fromSql` is repeated without a pause.
    Object.assign(internalsOf(system).host, { random: () => 0 });
    this.#server = this.#createServer();
  }

  get runningFunctions(): number {
    return this.#functions.filter(({ signal }) => !signal.aborted).length;
  }

  endFunction(hasFailed: boolean): void {
    for (const { resolve, reject } of this.#functions.splice(0))
      if (hasFailed) reject(new Error('planned failure'));
      else resolve();
  }

  /** Stands for a scan that finds the entity. */
  wake(): void {
    loading = this;
    void this.#server.wake({ id: ID, shard: SHARD });
  }

  /** Lets the owner run until it waits for the table or a timer. */
  settle(): Promise<void> {
    return this.#clock.advance(0);
  }

  /** Each try is a new request, so only its key shows that it is a repetition. */
  request(name: string, operation: EntityOperation): void {
    const batch = { id: ID, caller: name, requests: [{ operation, sequence: ++requests, at: 0 }] };
    loading = this;
    this.#server.handle(batch, ([result]) => result && this.outputs.push(resultText(name, result)));
  }

  /** Stands for a timer. A real timer whose action throws would also restart the machine, which the models omit. */
  sendToMachine(type: string): void {
    this.#system.send(address(entityActorName(machine.id, ID), this.#system.node), { type });
  }

  /** Tells a turn that waits for the row of a receipt that there is none. */
  answerLookUps(): void {
    for (const answer of this.#lookUps.splice(0)) answer();
  }

  timeOut(): Promise<void> {
    return this.#clock.advance(TIMEOUT_MS);
  }

  acquire(token: number): void {
    loading = this;
    this.#server.acquire(SHARD, token);
  }

  lose(): void {
    this.#server.lose([SHARD]);
  }

  restart(): void {
    this.#server.close();
    this.#server = this.#createServer();
  }

  stop(): Promise<void> {
    this.#server.close();
    return this.#system.kill();
  }

  #createServer(): EntityServer {
    // In the models, only `owner.close` unloads an idle entity.
    const options = { system: this.#system, name: machine.id, machine, shards: 1, idleMs: Infinity };
    const settings = readEntitySettings(options);
    const peers = new Map();
    const server = new EntityServer({
      ...settings,
      table: new BatchedTable(this.#table(), settings),
      peers,
      receivers: new ReceiverVersions(settings, peers),
      ownership: () => ({ members: [], shards: [] }),
      emit() {},
    });
    // A real owner follows these rules only after a write that found no space. In a model, they hold throughout.
    if (this.isDiskFull) server.spaceRulesOf = () => spaceRulesAfter(storeUnavailableError(DISK_FULL));
    return server;
  }

  #table(): EntityTable {
    const called = (text: string, call: StoreCall) => {
      this.outputs.push(text);
      this.calls.push(call);
    };
    const client: SqlClient = (signal) =>
      new Promise((resolve, reject) => this.#functions.push({ signal, resolve, reject }));
    const transaction: SqlTransaction = {
      run: async (work) => work(client),
      commit: (write) =>
        new Promise((resolve, fail) => {
          this.#clock.setTimer(() => fail(CONNECTION_LOST), TIMEOUT_MS);
          const answer = (isStored: boolean) => (isStored ? resolve() : fail(refusal));
          called(writeText(write, true), { type: 'Commit', write, answer, fail });
        }),
      isTransient: (error) => error === refusal,
      lossOf: async (cause) => (cause === CONNECTION_LOST ? { cause, isOutage: false } : undefined),
      end: async () => {},
    };
    const table: Partial<EntityTable> & { sqlRuns: SqlRuns } = {
      sqlRuns: { begin: async () => transaction },
      shards: 1,
      timeoutMs: TIMEOUT_MS,
      load: (ids, _postpone, check) =>
        new Promise((resolve, fail) => {
          const answer = (row: EntityRow | undefined, token: number) => {
            check?.found({ tokens: [token] });
            resolve(row ? [row] : []);
          };
          if (ids.includes(ID)) called('load', { type: 'Load', answer, fail });
          else this.#lookUps.push(() => resolve([]));
        }),
      commit: (writes) =>
        new Promise((resolve, fail) => {
          const answer = (isStored: boolean) => resolve(isStored ? [] : [ID]);
          // The owner may use the bytes again.
          for (const { data, ...columns } of writes) {
            const write = { ...columns, data: data?.slice() ?? null };
            called(writeText(write), { type: 'Commit', write, answer, fail });
          }
        }),
    };
    return table as unknown as EntityTable;
  }
}
