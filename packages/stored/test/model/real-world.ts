import { AsyncLocalStorage } from 'node:async_hooks';
import { vi } from 'vitest';
import {
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  assign,
  enqueueActions,
  fromPromise,
  setup,
} from 'xstate';
import type { StoredChange, StoredMachine } from '../../src/index.ts';
import { Process } from '../../src/process.ts';
import { storedMachineIn } from '../../src/stored-machine.ts';
import { hasTurn, type Move } from './moves.ts';
import { ATTEMPTS, BACKOFF, CLAIM, PROCESSES, type ProcessId, type Scenario, TIMER_AT, type World } from './world.ts';

// Makes the model's moves with the real `storedMachine`. Each `load`, `save` and promise waits for its move.

const SECOND = 1_000;

/** The parts of a world that the model and the real code must agree on after each move. */
export function viewOfModel(world: World) {
  const { row, processes, seen } = world;
  const waitsFor = PROCESSES.map((id) => {
    const { call } = processes[id];
    if (!call) return null;
    const io = call.saving ? 'save' : call.tasks.length > 0 && hasTurn(world, id) ? 'load' : null;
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
const FORBIDDEN = new Error('forbidden');

export class RealWorld {
  #now = 0;
  #row: { json: string; revision: number; wakeAt: number | null } | undefined;
  #calls: Partial<Record<ProcessId, RealCall | undefined>> = {};
  #seen = { acknowledged: [] as string[], actions: [] as string[], calls: [] as number[], errors: [] as unknown[] };
  #processes: Partial<Record<ProcessId, Process | undefined>> = {};
  readonly #scenario: Scenario;
  readonly #machine: AnyStateMachine;
  /** Tells `load`, `save` and the promise whose call they belong to, so each must run in its caller's context. */
  readonly #caller = new AsyncLocalStorage<RealCall>();

  constructor(scenario: Scenario) {
    const promise = (invocation: number) =>
      new Promise((resolve, reject) => {
        this.#seen.calls.push(invocation);
        this.#call.promises.push({ invocation, resolve, reject });
      });
    this.#scenario = scenario;
    this.#machine = machineOf(scenario, (name) => this.#seen.actions.push(name), promise);
  }

  /** Deletes the row, and abandons all calls. */
  reset(): void {
    this.#now = 0;
    this.#row = undefined;
    this.#calls = {};
    this.#processes = {};
    this.#seen = { acknowledged: [], actions: [], calls: [], errors: [] };
    vi.clearAllTimers();
  }

  close(): void {
    this.#caller.disable();
  }

  get #call(): RealCall {
    return this.#caller.getStore() as RealCall;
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
    const { steps } = row ? JSON.parse(row.json).context : Object();
    const stored = row ? { revision: row.revision, steps, wakeAt: row.wakeAt && row.wakeAt / SECOND } : null;
    return { row: stored, waitsFor, acknowledged, actions, calls, errors };
  }

  /** The model's world before the move supplies only the app's next request. */
  async make({ kind, id }: Move, before: World): Promise<void> {
    if (kind === 'request' || kind === 'wake') await this.#begin(id, kind === 'wake' ? undefined : before);
    const call = this.#calls[id] as RealCall;
    if (kind === 'request' || kind === 'wake' || kind === 'load') call.load?.();
    else if (kind === 'write') await this.#write(call);
    else if (kind === 'confirm') this.#takeSave(call).resolve(true as never);
    else if (kind === 'deny') await this.#failSave(call);
    else if (kind === 'throw') await this.#failSave(call, LOST);
    else if (kind === 'crash') this.#calls[id] = this.#processes[id] = undefined;
    else if (kind === 'tick' || kind === 'stall') this.#now = this.#row?.wakeAt as number;
    else {
      const promise = call.promises.shift();
      promise?.[kind](promise.invocation as never);
    }
    await new Promise(setImmediate);
  }

  async #begin(id: ProcessId, before: World | undefined): Promise<void> {
    const process = this.#scenario.isOneProcess ? 'a' : id;
    this.#processes[process] ??= new Process();
    // As in an app that makes one for each request.
    const stored = this.#open(this.#processes[process]);
    const request = before?.processes[id].requests[0];
    const call = { promises: [] };
    const end = () => {
      this.#calls[id] = undefined;
    };
    const ask = (): Promise<unknown> => {
      if (request?.kind !== 'event') return stored[(request?.kind ?? 'wake') as 'wake']('1');
      const { name, key, isConditional } = request;
      const isNew = ({ context }: AnyMachineSnapshot) => !context.steps.includes(name);
      return stored
        .send('1', { type: name }, { key, if: isConditional && isNew })
        .then(() => this.#seen.acknowledged.push(name));
    };
    this.#calls[id] = call;
    this.#caller
      .run(call, ask)
      .catch((error) => this.#report(error))
      .then(end);
    await new Promise(setImmediate);
  }

  async #write(call: RealCall): Promise<void> {
    const { change, revision } = call.save as NonNullable<RealCall['save']>;
    if (revision === this.#row?.revision) {
      this.#row = { json: JSON.stringify(change.snapshot), revision: Number(revision ?? 0) + 1, wakeAt: change.wakeAt };
      return;
    }
    await this.#failSave(call);
  }

  /** `save` returns false, or throws `error`. The pause before the next try passes. */
  async #failSave(call: RealCall, error?: Error): Promise<void> {
    if (error) this.#takeSave(call).reject(error);
    else this.#takeSave(call).resolve(false as never);
    await new Promise(setImmediate);
    vi.advanceTimersByTime(500);
  }

  #takeSave(call: RealCall): Ending {
    const { end } = call.save as NonNullable<RealCall['save']>;
    call.save = undefined;
    return end;
  }

  #report(error: unknown): void {
    const isExpected = error === LOST || Object(error).cause === FORBIDDEN;
    if (!isExpected && !String(error).includes('but returned false')) this.#seen.errors.push(String(error));
  }

  #open(process: Process): StoredMachine {
    return storedMachineIn(process, {
      machine: this.#machine,
      // A claim lasts a second longer than the time limit.
      actors: { work: { attempts: ATTEMPTS, backoffMs: BACKOFF * SECOND, timeoutMs: (CLAIM - 1) * SECOND } },
      now: () => this.#now,
      onError: (error) => this.#report(error),
      load: () =>
        new Promise((resolve) => {
          const call = this.#call;
          call.load = () => {
            call.load = undefined;
            resolve(this.#row && { snapshot: JSON.parse(this.#row.json), revision: this.#row.revision });
          };
        }),
      save: (_, change, revision) =>
        new Promise((resolve, reject) => {
          this.#call.save = { change, revision, end: { resolve, reject } };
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
      enqueue(() => {
        act(name);
        if (scenario.hasFailingAction && name === 'again') throw FORBIDDEN;
      });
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
    on: {
      again: { target: '.working', actions: named },
      keyed: { actions: named },
      unkeyed: { actions: named },
      once: { actions: named },
    },
    initial: 'working',
    states: {
      working: {
        entry: assign({ invocation: ({ context }) => context.invocation + 1 }),
        invoke: scenario.hasPromise ? invoke : [],
      },
    },
  } as never) as unknown as AnyStateMachine;
}
