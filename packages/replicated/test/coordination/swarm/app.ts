import { describeError, isSynodError, type RandomStream, upTo } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import { createMachine } from 'xstate';
import type { Coordination, Leadership } from '../../../src/coordination/index.ts';
import type { Judge, Life } from './judge.ts';
import { FAULTS_MS, type Plan } from './plan.ts';

export interface AppParts {
  readonly plan: Plan;
  readonly judge: Judge;
  readonly time: Clock;
  readonly stream: RandomStream;
  readonly life: Life;
  readonly system: System;
  readonly coordination: Coordination;
}

const actorMachine = createMachine({
  initial: 'running',
  states: { running: { on: { Finish: 'finished' } }, finished: { type: 'final' } },
});

const GIVEN_UP = new Error('the caller has given up');
const JOB_FAILED = new Error('the job has failed');

/** The callers of one start of a node. They make random calls until the faults have healed, and then one more of each kind. */
export class App {
  readonly #parts: AppParts;
  /** By job, a time just after the last run that this node has returned to its caller. */
  readonly #ownRuns = new Map<string, number>();

  constructor(parts: AppParts) {
    this.#parts = parts;
    const { plan, judge, life } = parts;
    this.#watchActors();
    for (const caller of upTo(plan.callers)) void judge.waiting(life, `its caller ${caller}`, this.#call());
  }

  get #isHealed(): boolean {
    return this.#parts.time.now() >= FAULTS_MS;
  }

  async #call(): Promise<void> {
    const { plan, stream, life, judge } = this.#parts;
    const make = (call: Plan['calls'][number]) => {
      const name = stream.pick(plan.names);
      return judge.waiting(life, `${call} ${name}`, this[call](name)).catch((error: unknown) => {
        const isExpected = error === GIVEN_UP || error === JOB_FAILED;
        if (isExpected || isSynodError(error, 'LOCK_TIMEOUT')) judge.count(isExpected ? 'call failed' : 'time-out');
        else if (!life.isStopping || !isSynodError(error, 'SYSTEM_STOPPED'))
          judge.fail('no unexpected error', `${call} on ${life.node}: ${describeError(error)}`);
      });
    };
    while (!this.#isHealed && !life.isStopping) {
      await make(stream.pick(plan.calls));
      await life.process.sleep(stream.between(0, plan.thinkMs));
    }
    for (const call of plan.calls) if (!life.isStopping) await make(call);
  }

  async lock(name: string): Promise<void> {
    const { coordination, stream, judge, life } = this.#parts;
    const timeoutMs = this.#isImpatient() ? stream.between(0, 2_000) : Number.POSITIVE_INFINITY;
    const { token, signal, release } = await coordination.lock(name, { timeoutMs, signal: this.#signal() });
    judge.granted(`lock ${name}`, { life, token, holds: () => !signal.aborted });
    await this.#work(signal);
    await release();
  }

  async elect(name: string): Promise<void> {
    const { coordination, stream, judge, life, time } = this.#parts;
    const [key, once] = [`job ${name}`, stream.chance(0.7)];
    const togetherMs = stream.pick([0, 300, 10_000, 10_000, Number.POSITIVE_INFINITY]);
    const since = Math.max(time.now() - togetherMs, this.#ownRuns.get(name) ?? 0);
    const job = async ({ token, signal }: Leadership) => {
      judge.granted(key, { life, token, holds: () => !signal.aborted });
      await this.#work(signal);
      signal.throwIfAborted();
      if (once) judge.ran(key);
      if (stream.chance(0.1)) throw JOB_FAILED;
      return time.now();
    };
    const endedAt = await coordination.elect(name, job, { once, togetherMs, signal: this.#signal() });
    if (endedAt === undefined) judge.skipped(key, life, once ? since : Number.POSITIVE_INFINITY);
    else if (once) this.#ownRuns.set(name, endedAt + 1e-6);
  }

  /** Offers to run an actor for a while. After the healing, the offer stays, and the actor must run where this node expects it. */
  async singleton(name: string): Promise<void> {
    const { coordination, stream, judge, life, time } = this.#parts;
    const [key, since] = [`actor ${name}`, time.now() - 10_000];
    const singleton = await coordination.singleton(name, actorMachine);
    let [address, hasEnded] = [null as string | null, false];
    const following = singleton.address$.subscribe({
      next: (present) => {
        address = present;
      },
      complete: () => {
        hasEnded = true;
        judge.skipped(key, life, since);
      },
    });
    await this.#work();
    if (stream.chance(0.1) && !life.isStopping) {
      judge.count('actor told to finish');
      singleton.send({ type: 'Finish' });
    }
    const isFound = () => judge.holdersOf(key).some((each) => address === `${name}@${each.life.node}`);
    while (this.#isHealed && !hasEnded && !isFound()) await life.process.sleep(50);
    following.unsubscribe();
    if (!this.#isHealed) await singleton.stop();
  }

  /** Shows the judge each actor that the system starts from now on. */
  #watchActors(): void {
    const { system, judge, life } = this.#parts;
    const spawn = system.spawn.bind(system);
    system.spawn = async (name: string) => {
      const actor = await spawn(name, actorMachine);
      const key = `actor ${name}`;
      let isAlive = true;
      system.watch(actor.address).subscribe(() => {
        isAlive = false;
        if (actor.getSnapshot().status === 'done') judge.ran(key);
      });
      judge.granted(key, { life, holds: () => isAlive });
      return actor as never;
    };
  }

  /** Takes some time. Most work ends when its signal is aborted. */
  async #work(signal?: AbortSignal): Promise<void> {
    const { plan, stream, life, judge } = this.#parts;
    const work = life.process.sleep(stream.between(0, this.#isHealed ? 50 : plan.workMs));
    const aborted = new Promise((resolve) => signal?.addEventListener('abort', resolve));
    await (stream.chance(0.8) ? Promise.race([work, aborted]) : work);
    if (isSynodError(signal?.reason, 'LEASE_LOST')) judge.count('lease lost');
  }

  #isImpatient(): boolean {
    return !this.#isHealed && this.#parts.stream.chance(this.#parts.plan.impatience);
  }

  #signal(): AbortSignal {
    const { stream, life } = this.#parts;
    const controller = new AbortController();
    const ms = this.#isImpatient() && stream.between(0, stream.pick([30, 2_000]));
    if (ms !== false) life.process.clock.setTimer(() => controller.abort(GIVEN_UP), ms);
    return controller.signal;
  }
}
