import { vi } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, assign, enqueueActions, fromPromise, setup } from 'xstate';
import { type StoredChange, type StoredMachine, storedMachine } from '../../src/index.ts';
import type { Move } from './moves.ts';
import { ATTEMPTS, BACKOFF, CLAIM, PROCESSES, type ProcessId, type Scenario, TIMER_AT, type World } from './world.ts';

// Makes the model's moves with the real `storedMachine`. Each `load`, `save` and promise waits for its move.

const SECOND = 1_000;

/** The parts of a world that the model and the real code must agree on after each move. */
export function viewOfModel({ row, processes, seen }: World) {
  const waitsFor = PROCESSES.map((id) => {
    const { call } = processes[id];
    if (!call) return null;
    const io = call.saving ? 'save' : call.tasks.length > 0 ? 'load' : null;
    return { io, promises: call.running.map(({ invocation }) => invocation) };
  });
  const { acknowledged, actions, calls } = seen;
  const stored = row && { revision: row.revision, steps: row.steps, wakeAt: row.wakeAt };
  return { row: stored, waitsFor, acknowledged, actions, calls, errors: [] };
}

interface RealCall {
  load?: (() => void) | undefined;
  save?: { change: StoredChange; revision: unknown; end: Ending } | undefined;
  readonly promises: (Ending & { readonly invocation: number })[];
}

interface Ending {
  resolve(value: never): void;
  reject(error: unknown): void;
}

const LOST = new Error('connection lost');

export class RealWorld {
  #now = 0;
  #row: { json: string; revision: number; wakeAt: number | null } | undefined;
  #calls: Partial<Record<ProcessId, RealCall | undefined>> = {};
  #seen = { acknowledged: [] as string[], actions: [] as string[], calls: [] as number[], errors: [] as unknown[] };
  readonly #stored: Record<ProcessId, StoredMachine>;

  constructor(scenario: Scenario) {
    this.#stored = { a: this.#open(scenario, 'a'), b: this.#open(scenario, 'b') };
  }

  /** Deletes the row, and abandons all calls. */
  reset(): void {
    this.#now = 0;
    this.#row = undefined;
    this.#calls = {};
    this.#seen = { acknowledged: [], actions: [], calls: [], errors: [] };
    vi.clearAllTimers();
  }

  get view() {
    const row = this.#row;
    const waitsFor = PROCESSES.map((id) => {
      const call = this.#calls[id];
      if (!call) return null;
      const io = call.save ? 'save' : call.load ? 'load' : null;
      return { io, promises: call.promises.map(({ invocation }) => invocation) };
    });
    const { acknowledged, actions, calls, errors } = this.#seen;
    for (const list of [acknowledged, actions, calls]) list.sort();
    const steps = row && JSON.parse(row.json).context.steps;
    const stored = row ? { revision: row.revision, steps, wakeAt: row.wakeAt && row.wakeAt / SECOND } : null;
    return { row: stored, waitsFor, acknowledged, actions, calls, errors };
  }

  /** The model's world before the move supplies only the app's next request. */
  async make({ kind, id }: Move, before: World): Promise<void> {
    if (kind === 'request' || kind === 'wake') this.#begin(id, kind === 'wake' ? undefined : before);
    const call = this.#calls[id] as RealCall;
    if (kind === 'request' || kind === 'wake' || kind === 'load') call.load?.();
    else if (kind === 'write') await this.#write(call);
    else if (kind === 'confirm') this.#takeSave(call).resolve(true as never);
    else if (kind === 'throw') this.#takeSave(call).reject(LOST);
    else if (kind === 'crash') this.#calls[id] = undefined;
    else if (kind === 'tick' || kind === 'stall') this.#now = this.#row?.wakeAt as number;
    else {
      const promise = call.promises.shift();
      promise?.[kind](promise.invocation as never);
    }
    await new Promise(setImmediate);
  }

  #begin(id: ProcessId, before: World | undefined): void {
    const stored = this.#stored[id];
    const request = before?.processes[id].requests[0];
    const end = () => {
      this.#calls[id] = undefined;
    };
    this.#calls[id] = { promises: [] };
    let answer: Promise<unknown>;
    if (request?.kind === 'event') {
      const { name, key } = request;
      answer = stored.send('1', { type: name }, { key }).then(() => this.#seen.acknowledged.push(name));
    } else answer = request ? stored.create('1') : stored.wake('1');
    answer.catch((error) => this.#report(error)).then(end);
  }

  async #write(call: RealCall): Promise<void> {
    const { change, revision } = call.save as NonNullable<RealCall['save']>;
    if (revision === this.#row?.revision) {
      this.#row = { json: JSON.stringify(change.snapshot), revision: Number(revision ?? 0) + 1, wakeAt: change.wakeAt };
      return;
    }
    this.#takeSave(call).resolve(false as never);
    await new Promise(setImmediate);
    // The pause after a conflict passes.
    vi.advanceTimersByTime(500);
  }

  #takeSave(call: RealCall): Ending {
    const { end } = call.save as NonNullable<RealCall['save']>;
    call.save = undefined;
    return end;
  }

  #report(error: unknown): void {
    if (error !== LOST) this.#seen.errors.push(String(error));
  }

  #open(scenario: Scenario, id: ProcessId): StoredMachine {
    const callOf = () => this.#calls[id] as RealCall;
    const promise = (invocation: number) =>
      new Promise((resolve, reject) => {
        this.#seen.calls.push(invocation);
        callOf().promises.push({ invocation, resolve, reject });
      });
    return storedMachine({
      machine: machineOf(scenario, (name) => this.#seen.actions.push(name), promise),
      // A claim lasts a second longer than the time limit.
      actors: { work: { attempts: ATTEMPTS, backoffMs: BACKOFF * SECOND, timeoutMs: (CLAIM - 1) * SECOND } },
      now: () => this.#now,
      onError: (error) => this.#report(error),
      load: () =>
        new Promise((resolve) => {
          callOf().load = () => {
            callOf().load = undefined;
            resolve(this.#row && { snapshot: JSON.parse(this.#row.json), revision: this.#row.revision });
          };
        }),
      save: (_, change, revision) =>
        new Promise((resolve, reject) => {
          callOf().save = { change, revision, end: { resolve, reject } };
        }),
    }) as StoredMachine;
  }
}

/** The machine that `world.ts` describes. */
function machineOf(scenario: Scenario, act: (name: string) => void, call: (invocation: number) => Promise<unknown>) {
  const step = (nameOf: (event: AnyEventObject, invocation: number) => string) =>
    enqueueActions(({ context, event, enqueue }) => {
      const name = nameOf(event, context.invocation);
      enqueue.assign({ steps: [...context.steps, name] });
      enqueue(() => act(name));
    });
  const invoke = {
    src: 'work',
    input: ({ context }: { context: { invocation: number } }) => context.invocation,
    onDone: { actions: step(({ output }, invocation) => `output of ${output} in ${invocation}`) },
    onError: { actions: step(({ error }, invocation) => `error of ${error} in ${invocation}`) },
  };
  const named = step(({ type }) => type);
  return setup({ actors: { work: fromPromise(({ input }) => call(input as number)) } }).createMachine({
    context: { steps: [], invocation: 0 },
    entry: step(() => 'create'),
    after: scenario.hasTimer ? { [TIMER_AT * SECOND]: { target: '.working', actions: step(() => 'timer') } } : {},
    on: { again: { target: '.working', actions: named }, keyed: { actions: named }, unkeyed: { actions: named } },
    initial: 'working',
    states: {
      working: {
        entry: assign({ invocation: ({ context }) => context.invocation + 1 }),
        invoke: scenario.hasPromise ? invoke : [],
      },
    },
  } as never) as unknown as AnyStateMachine;
}
