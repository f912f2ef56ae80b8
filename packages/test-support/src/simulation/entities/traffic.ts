import type { RandomStream } from '@synod/protocol/internal/values';
import type { Attempt, Callers } from './callers.ts';
import { READER } from './fleet.ts';
import type { Task } from './machine.ts';
import { isTransient } from './oracle.ts';
import type { Feature } from './plan.ts';
import { Watchers } from './watchers.ts';

/** The entities that exist throughout a run. */
export const LASTING = ['e1', 'e2', 'e3', 'e4', 'e5', 'e6'];
const TRANSIENT = ['transient1', 'transient2'];
export const TRAFFIC_IDS = [...LASTING, ...TRANSIENT];

/** The random requests of the app's users. */
export class Traffic {
  readonly watchers: Watchers;
  readonly #callers: Callers;
  readonly #random: RandomStream;
  readonly #writers: readonly string[];

  constructor(callers: Callers) {
    this.watchers = new Watchers(callers);
    this.#callers = callers;
    this.#random = callers.fleet.world.random('traffic');
    this.#writers = callers.fleet.nodes.filter((node) => node !== READER);
  }

  /** Makes requests while `scenario` runs, about `meanMs` apart, and waits for their answers. */
  async during(meanMs: number, scenario: () => Promise<void>): Promise<void> {
    const { fleet } = this.#callers;
    const random = this.#random;
    if (fleet.app.has('watchers'))
      for (const id of random.shuffle(TRAFFIC_IDS).slice(0, 3)) this.watchers.add(await fleet.pick(fleet.nodes), id);
    let isOver = false;
    fleet.world.background(async () => {
      await scenario();
      isOver = true;
    });
    const requests: Promise<unknown>[] = [];
    while (!isOver) {
      requests.push(this.#request());
      // The pauses grow, so that a long round costs little.
      await fleet.world.sleep(random.between(0, 2 * meanMs) * (1 + requests.length / 60));
    }
    await Promise.all(requests);
  }

  #uses(feature: Feature, probability: number): boolean {
    return this.#callers.fleet.app.has(feature) && this.#random.chance(probability);
  }

  async #request(): Promise<unknown> {
    const callers = this.#callers;
    const random = this.#random;
    const { fleet } = callers;
    const id = random.pick(TRAFFIC_IDS);
    if (random.chance(0.2)) return callers.read(id)(await fleet.pick(fleet.nodes));
    const instance = await fleet.pick(this.#writers);
    const count = this.#uses('bursts', 0.03) ? random.pick([8, 20]) : random.pick([1, 1, 1, isTransient(id) ? 4 : 2]);
    const write = async () => {
      const key = random.chance(0.5) ? callers.name('key') : undefined;
      const attempt = this.#write(id, key);
      const { error } = await attempt(instance);
      if (!key || !random.chance(error ? 0.7 : 0.1)) return;
      await fleet.world.sleep(random.pick([0, 100, 2_000]));
      await attempt(await fleet.pick(this.#writers));
    };
    return Promise.all(Array.from({ length: count }, write));
  }

  #write(id: string, key: string | undefined): Attempt<unknown> {
    const callers = this.#callers;
    const random = this.#random;
    if (isTransient(id) && this.#uses('deletes', 0.2)) return callers.delete(id, key);
    if (isTransient(id) && random.chance(0.3))
      return random.chance(0.7) ? callers.create(id, key) : callers.getOrCreate(id);
    if (this.#uses('refusals', 0.15)) return callers.sendForbidden(id, key);
    if (!key && this.#uses('conditions', 0.3)) return callers.sendIf(id, random.chance(0.5));
    const isMark = !isTransient(id) && this.#uses('changes in place', 0.2);
    const task = isMark
      ? { note: callers.name(), marks: random.pick(['assign', 'action'] as const) }
      : this.#task(id, 'n', 3);
    const send = callers.send(id, task, key !== undefined);
    if (!key || isTransient(id) || !this.#uses('reused keys', 0.3)) return send;
    return async (instance) => {
      const outcome = await send(instance);
      if (!outcome.error) await callers.reuseKey(id, task.note)(await callers.fleet.pick(this.#writers));
      return outcome;
    };
  }

  /** Draws a task, whose timers and messages lead to further tasks up to `depth`. */
  #task(id: string, prefix: 'n' | 'timer' | 'message', depth: number): Task {
    const callers = this.#callers;
    const random = this.#random;
    const message = () => {
      const to = random.pick(TRAFFIC_IDS);
      return { to, task: this.#task(to, 'message', depth - 1) };
    };
    const task: Task = {
      note: callers.name(prefix),
      emits: random.chance(0.5),
      ...(this.#uses('throwing actions', 0.2) && {
        throws: prefix !== 'timer' && random.chance(0.3) ? 'assign' : 'action',
      }),
      ...(this.#uses('throwing callbacks', 0.1) && { listens: true }),
      ...(this.#uses('large contexts', 0.02) && { bytes: prefix === 'n' ? 200_000 : 20_000 }),
      ...(isTransient(id) && this.#uses('finished entities', 0.1) && { finishes: true }),
      ...(this.#uses('promises', 0.15) && {
        job: { note: callers.name('job'), ms: random.pick([0, 20, 1_000]), rejects: random.chance(0.3) },
      }),
      ...(depth > 0 &&
        this.#uses('timers', 0.1) && {
          timer: {
            ms: random.pick([10, 500, 3_000, depth === 3 ? 15_000 : 0]),
            task: this.#task(id, 'timer', depth - 1),
          },
        }),
      ...(depth > 0 &&
        this.#uses('messages', 0.2) && { messages: Array.from({ length: random.pick([1, 1, 3]) }, message) }),
    };
    if (isTransient(id) || !this.#uses('dead letters', 0.1)) return task;
    return { ...task, letter: { to: random.pick(LASTING), type: random.pick(['UNKNOWN', 'FORWARD'] as const) } };
  }
}
