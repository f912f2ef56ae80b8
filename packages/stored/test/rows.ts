import { type AnyEventObject, type AnyStateMachine, createActor } from 'xstate';
import type { StoredChange, StoredMachineOptions } from '../src/index.ts';
import { Process } from '../src/process.ts';
import { storedMachineIn } from '../src/stored-machine.ts';

export const START = Date.UTC(2030, 0, 1);

interface Row {
  json: string | null;
  revision: number;
  wakeAt: number | null;
  enteredAt?: number;
}

/** A table that stores snapshots as JSON text, with a clock and the calls that an app would see. */
export class Table {
  readonly rows = new Map<string, Row>();
  readonly changes: StoredChange[] = [];
  readonly errors: unknown[] = [];
  now = START;
  /** `refused`: the save throws without a write. `lost`: it writes, and then throws. */
  fault: (change: StoredChange) => 'refused' | 'lost' | undefined = () => undefined;

  readonly load = async (id: string) => {
    const row = this.rows.get(id);
    return row && { snapshot: row.json && JSON.parse(row.json), revision: row.revision, enteredAt: row.enteredAt };
  };

  readonly save = async (id: string, change: StoredChange, revision: number | undefined): Promise<boolean> => {
    const fault = this.fault(change);
    if (fault === 'refused') throw new Error('connection refused');
    if (this.rows.get(id)?.revision !== revision) return false;
    this.rows.set(id, { json: JSON.stringify(change.snapshot), revision: (revision ?? 0) + 1, wakeAt: change.wakeAt });
    this.changes.push(change);
    if (fault === 'lost') throw new Error('connection lost');
    return true;
  };

  /** Each result stands for another process. */
  open(machine: AnyStateMachine, options: Partial<StoredMachineOptions<AnyStateMachine, number>> = {}) {
    const { load, save } = this;
    const onError = (error: unknown) => void this.errors.push(error);
    const common = { machine, load, save, onError, now: () => this.now, uncheckedShape: true };
    return storedMachineIn(new Process(), { ...common, ...options });
  }

  /** Writes a row as an app without Synod does. It continues the row, if there is one. */
  writePlain(id: string, machine: AnyStateMachine, events: readonly AnyEventObject[] = [], enteredAt?: number): void {
    const clock = { setTimeout: () => 0, clearTimeout() {} };
    const actor = createActor(machine, { snapshot: this.snapshotOf(id), clock }).start();
    for (const event of events) actor.send(event);
    this.put(id, actor.getPersistedSnapshot(), enteredAt);
  }

  put(id: string, snapshot: unknown, enteredAt?: number): void {
    const revision = (this.rows.get(id)?.revision ?? 0) + 1;
    this.rows.set(id, { json: JSON.stringify(snapshot), revision, wakeAt: null, ...(enteredAt && { enteredAt }) });
  }

  snapshotOf(id: string) {
    const json = this.rows.get(id)?.json;
    return json ? JSON.parse(json) : undefined;
  }

  /** The milliseconds until a row must be woken. */
  wakesIn(id: string): number | null {
    const wakeAt = this.rows.get(id)?.wakeAt ?? null;
    return wakeAt === null ? null : wakeAt - this.now;
  }

  get codes(): unknown[] {
    return this.errors.map((error) => Object(error).code ?? Object(error).message);
  }
}
