import { type CheckConfiguration, nodeOf } from '@synod/protocol';
import { isTurnDue, type ModelOwnerContext, type ModelRow } from '@synod/test-support/activation-model';
import { expect } from 'vitest';
import type { EntityRow } from '../../src/contract/store.ts';
import { answerText, commitText, operationOf, rowAfter, withLookUps } from './entity.ts';
import { CONNECTION_LOST, DISK_FULL, RealOwner, type StoreCall } from './real-owner.ts';
import { closesBeforeTurn, type Edge, type OwnerStep, type Step, type StoreStep } from './runs.ts';

/** The row of a new entity, as a real owner writes it. */
export async function createdRow(): Promise<EntityRow> {
  const owner = await RealOwner.start('n0', false);
  owner.acquire(1);
  owner.request('create', { type: 'create' });
  await owner.settle();
  const load = owner.calls.pop();
  if (load?.type === 'Load') load.answer(undefined, 1);
  await owner.settle();
  const commit = owner.calls.pop();
  await owner.stop();
  if (commit?.type !== 'Commit') throw new Error('The owner has not created the entity.');
  return rowAfter(commit.write);
}

/** A real call, under the number that the model's owner has given its own. */
interface OpenCall {
  readonly number: number;
  readonly call: StoreCall;
  /** Set once the model's store has handled the call. */
  deliver?: () => void;
}

interface Owner {
  readonly real: RealOwner;
  readonly calls: OpenCall[];
  /** The messages of the model's owner since the last comparison. */
  readonly sent: OwnerStep['sent'][number][];
  /** Calls with a lower number are abandoned. */
  number: number;
}

const textOf = (message: Owner['sent'][number]): string[] => {
  if (message.type === 'Answer') return [answerText(message)];
  if (message.type === 'Commit') return [commitText(message.token, message.row, message.hasSql)];
  return message.type === 'Load' ? ['load'] : [];
};

const lineOf = (entry: Step | string): string =>
  typeof entry === 'string' ? `  sent: ${entry}` : `${entry.role}@${entry.node} ${JSON.stringify(entry.event)}`;

/** Plays one run of a model against real owners. The model's store decides the outcome of each call. */
export class Replay {
  readonly #model: string;
  readonly #owners = new Map<string, Owner>();
  /** The steps so far, and what the owners have sent. */
  readonly #log: (Step | string)[] = [];
  #row: EntityRow;

  constructor(model: string, created: EntityRow) {
    this.#model = model;
    this.#row = created;
  }

  /** Throws at the first step after which a real owner has not sent exactly what the model's has. */
  async play({ members }: CheckConfiguration, run: readonly Edge[]): Promise<void> {
    if (run.some(({ step }) => closesBeforeTurn(step))) this.#row = withLookUps(this.#row);
    for (const { role, address, input } of members) {
      const { token, isDiskFull, row } = input as ModelOwnerContext & { row?: ModelRow };
      if (row?.isMislabelled) this.#row = { ...this.#row, revision: row.revision + 1, status: 'parked' };
      if (role !== 'owner') continue;
      const real = await RealOwner.start(nodeOf(address), isDiskFull);
      if (token > 0) real.acquire(token);
      this.#owners.set(nodeOf(address), { real, calls: [], sent: [], number: 0 });
    }
    try {
      for (const { step } of run) {
        this.#log.push(step);
        if (step.role === 'owner') await this.#ownerStep(this.#owners.get(step.node) as Owner, step);
        if (step.role === 'store') await this.#storeStep(step);
      }
    } finally {
      for (const { real } of this.#owners.values()) await real.stop();
      // The systems' callbacks on the event loop would otherwise keep all runs in memory.
      await new Promise(setImmediate);
    }
  }

  async #ownerStep(owner: Owner, step: OwnerStep): Promise<void> {
    await this.#give(owner, step);
    owner.sent.push(...step.sent);
    owner.number = step.after.call;
    await owner.real.settle();
    // The real owner may have taken its next turn already.
    if (isTurnDue(step.after)) return;
    // An abandoned call gets its late result. Without one it fails, because it would delay the next activation's calls.
    for (const { number, call, deliver } of owner.calls) {
      if (number === owner.number) continue;
      if (deliver) deliver();
      else if (step.after.awaits !== null) call.fail(CONNECTION_LOST);
    }
    await this.#compare(owner);
    const functions = Number(step.after.sql === 'running');
    if (owner.real.runningFunctions !== functions)
      expect(owner.real.runningFunctions, `the running functions of fromSql ${this.#place}`).toBe(functions);
  }

  get #place(): string {
    return `in the model ${this.#model}, after\n${this.#log.map(lineOf).join('\n')}\n`;
  }

  #give({ real, calls }: Owner, { event, before }: OwnerStep): Promise<void> | void {
    switch (event.type) {
      case 'Request':
        return real.request(event.id, operationOf(event.id, event.isExpired));
      case 'Result':
        return callOf(calls, event.isLoad ? 'Load' : 'Commit', event.call).deliver?.();
      case 'Grant':
        return event.token > before.token ? real.acquire(event.token) : real.entity?.close();
      case 'machine.timer':
        return real.sendToMachine(event.name);
      case 'sql.return':
      case 'sql.throw':
        return real.endFunction(event.type === 'sql.throw');
      case 'scan.due':
        return real.wake();
      case 'owner.timeout':
        return real.timeOut();
      case 'owner.close':
        real.entity?.close();
        return real.answerLookUps();
      case 'owner.drain':
        return void real.entity?.drain();
      case 'owner.lapse':
        return real.lose();
      case 'owner.crash':
        return real.restart();
      case 'turn.due':
        return real.answerLookUps();
      case 'owner.depose':
        return undefined;
    }
  }

  async #storeStep({ event, before, sent: [result] }: StoreStep): Promise<void> {
    if (result?.type !== 'Result') return;
    const owner = this.#owners.get(nodeOf(event.from)) as Owner;
    const open = callOf(owner.calls, event.type, result.call);
    const { call } = open;
    const row = this.#row;
    if (call.type === 'Commit' && result.outcome === 'done') this.#row = rowAfter(call.write);
    open.deliver = () => {
      if (call.type === 'Load' && result.row) call.answer(row, before.token);
      else if (call.type === 'Load' || result.outcome === 'unknown') call.fail(CONNECTION_LOST);
      else if (before.failure && owner.real.isDiskFull) call.fail(DISK_FULL);
      else call.answer(result.outcome === 'done');
    };
    if (open.number === owner.number) return;
    // The checker drops a late result, because the model's owner ignores it. The real owner must ignore it too.
    open.deliver();
    await this.#compare(owner);
  }

  async #compare(owner: Owner): Promise<void> {
    await owner.real.settle();
    const outputs = owner.real.outputs.splice(0);
    const calls = owner.real.calls.splice(0);
    // The network has no order, so neither have the outputs of one step.
    const [model, real] = [owner.sent.splice(0).flatMap(textOf), outputs].map((each) => each.sort().join('; '));
    if (model !== real) expect(real, `the real owner's outputs ${this.#place}`).toBe(model);
    if (real) this.#log.push(real);
    for (const call of calls) owner.calls.push({ number: owner.number, call });
  }
}

const callOf = (calls: readonly OpenCall[], type: string, number: number) =>
  calls.findLast((each) => each.call.type === type && each.number === number) as OpenCall;
