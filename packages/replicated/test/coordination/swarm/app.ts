import { isSynodError, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { Clock, System } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import { createMachine } from 'xstate';
import type { Coordination } from '../../../src/coordination/coordinate.ts';
import type { Leadership } from '../../../src/coordination/elections.ts';
import { blockFor } from '../world.ts';
import type { CoordinationOracle, NodeIncarnation } from './oracle.ts';
import { BLOCK_MS, type CoordinationScenario, FAULTS_MS } from './plan.ts';

export interface RandomCallersParts {
  readonly plan: CoordinationScenario;
  readonly oracle: CoordinationOracle;
  readonly time: Clock;
  readonly stream: RandomStream;
  readonly incarnation: NodeIncarnation;
  readonly system: System;
  readonly coordination: Coordination;
}

const actorMachine = createMachine({
  initial: 'running',
  states: { running: { on: { Finish: 'finished' } }, finished: { type: 'final' } },
});

const GIVEN_UP = new Error('the caller has given up');
const JOB_FAILED = new Error('the job has failed');

/**
 * The callers of one incarnation of a node.
 * They make random calls until the faults have healed, and then one more of each kind.
 */
export class RandomCallers {
  readonly #parts: RandomCallersParts;
  /** By job, a time just after the last run that this node has returned to its caller. */
  readonly #ownRuns = new Map<string, number>();

  constructor(parts: RandomCallersParts) {
    this.#parts = parts;
    const { plan, oracle, incarnation } = parts;
    this.#watchActors();
    for (const caller of upTo(plan.callers)) void oracle.waiting(incarnation, `its caller ${caller}`, this.#call());
  }

  get #isHealed(): boolean {
    return this.#parts.time.now() >= FAULTS_MS;
  }

  async #call(): Promise<void> {
    const { plan, stream, incarnation, oracle } = this.#parts;
    const make = (call: CoordinationScenario['calls'][number]) => {
      const name = stream.pick(plan.names);
      return oracle.waiting(incarnation, `${call} ${name}`, this[call](name)).catch((error: unknown) => {
        const isExpected = error === GIVEN_UP || error === JOB_FAILED;
        if (isExpected || isSynodError(error, 'LOCK_TIMEOUT')) oracle.count(isExpected ? 'call failed' : 'time-out');
        else if (!incarnation.isStopping || !isSynodError(error, 'SYSTEM_STOPPED'))
          oracle.fail('no unexpected error', `${call} on ${incarnation.node}: ${describeError(error)}`);
      });
    };
    while (!this.#isHealed && !incarnation.isStopping) {
      await make(stream.pick(plan.calls));
      await incarnation.process.sleep(stream.between(0, plan.thinkMs));
    }
    for (const call of plan.calls) if (!incarnation.isStopping) await make(call);
  }

  async lock(name: string): Promise<void> {
    const { coordination, stream, oracle, incarnation } = this.#parts;
    const timeoutMs = this.#isImpatient() ? stream.between(0, 2_000) : Number.POSITIVE_INFINITY;
    const { token, signal, release } = await coordination.lock(name, { timeoutMs, signal: this.#signal() });
    oracle.granted(`lock ${name}`, { incarnation, token, holds: () => !signal.aborted });
    await this.#work(signal);
    await release();
  }

  async elect(name: string): Promise<void> {
    const { coordination, stream, oracle, incarnation, time, plan } = this.#parts;
    const key = `job ${name}`;
    const once = stream.chance(0.7);
    const togetherMs = stream.pick([0, 300, 10_000, 10_000, Number.POSITIVE_INFINITY]);
    const since = Math.max(time.now() - togetherMs, this.#ownRuns.get(name) ?? 0);
    const calledAt = time.now();
    const blocks = plan.blocking > 0 && !this.#isHealed && stream.chance(plan.blocking);
    const isStubborn = plan.hasStubbornJobs && stream.chance(0.5);
    let runs = 0;
    const job = async ({ token, signal }: Leadership) => {
      oracle.granted(key, { incarnation, token, holds: () => !signal.aborted });
      if (++runs > 1) oracle.expectLog(incarnation, new RegExp(`job "${name}".* its lease`));
      if (blocks && runs > 3) oracle.fail('repeats end', `${incarnation.node} starts run ${runs} of ${key}`);
      if (blocks) oracle.count('job blocked');
      await (blocks ? blockFor(incarnation.process, BLOCK_MS) : this.#work(signal));
      if (!isStubborn) signal.throwIfAborted();
      const fails = stream.chance(0.1);
      // A job that returns after its signal may have stopped early.
      if (once && (fails || !signal.aborted)) oracle.ran(key);
      if (fails) throw JOB_FAILED;
      return time.now();
    };
    const endedAt = await coordination
      .elect(name, job, { once, togetherMs, signal: this.#signal() })
      .catch((error: unknown) => {
        // No fault of the network may end a call.
        const mayGiveUp = runs >= (isStubborn ? 2 : 3) && (plan.blocking > 0 || plan.faults.includes('pause'));
        throw mayGiveUp && isSynodError(error, 'JOB_OUTLASTS_LEASE') ? JOB_FAILED : error;
      });
    if (endedAt === undefined) return oracle.skipped(key, incarnation, once ? since : Number.POSITIVE_INFINITY);
    if (!once) return;
    this.#ownRuns.set(name, Math.max(endedAt + 1e-6, this.#ownRuns.get(name) ?? 0));
    oracle.returned({ name: key, calledAt, endedAt });
  }

  /**
   * Offers to host a singleton for a while. After the faults have healed, the offer is permanent, and the actor must
   * run at the address that this node knows.
   */
  async singleton(name: string): Promise<void> {
    const { coordination, stream, oracle, incarnation, time } = this.#parts;
    const key = `actor ${name}`;
    const since = time.now() - 10_000;
    const singleton = await coordination.singleton(name, actorMachine);
    let address = null as string | null;
    let hasEnded = false;
    const following = singleton.address$.subscribe({
      next: (present) => {
        address = present;
      },
      complete: () => {
        hasEnded = true;
        oracle.skipped(key, incarnation, since);
      },
    });
    await this.#work();
    if (stream.chance(0.1) && !incarnation.isStopping) {
      oracle.count('actor told to finish');
      singleton.send({ type: 'Finish' });
    }
    const isFound = () => oracle.holdersOf(key).some((each) => address === `${name}@${each.incarnation.node}`);
    while (this.#isHealed && !hasEnded && !isFound()) await incarnation.process.sleep(50);
    following.unsubscribe();
    if (!this.#isHealed) await singleton.stop();
  }

  /** Reports each actor that the system starts from now on to the oracle. */
  #watchActors(): void {
    const { system, oracle, incarnation } = this.#parts;
    const spawn = system.spawn.bind(system);
    system.spawn = async (name: string) => {
      const actor = await spawn(name, actorMachine);
      const key = `actor ${name}`;
      let isAlive = true;
      system.watch(actor.address).subscribe(() => {
        isAlive = false;
        if (actor.getSnapshot().status === 'done') oracle.ran(key);
      });
      oracle.granted(key, { incarnation, holds: () => isAlive });
      return actor as never;
    };
  }

  /** Takes some time. Most work ends when its signal is aborted. */
  async #work(signal?: AbortSignal): Promise<void> {
    const { plan, stream, incarnation, oracle } = this.#parts;
    const work = incarnation.process.sleep(stream.between(0, this.#isHealed ? 50 : plan.workMs));
    const aborted = new Promise((resolve) => signal?.addEventListener('abort', resolve));
    await (stream.chance(0.8) ? Promise.race([work, aborted]) : work);
    if (isSynodError(signal?.reason, 'LEASE_LOST')) oracle.count('lease lost');
  }

  #isImpatient(): boolean {
    return !this.#isHealed && this.#parts.stream.chance(this.#parts.plan.impatience);
  }

  #signal(): AbortSignal {
    const { stream, incarnation } = this.#parts;
    const controller = new AbortController();
    const ms = this.#isImpatient() && stream.between(0, stream.pick([30, 2_000]));
    if (ms !== false) incarnation.process.clock.setTimer(() => controller.abort(GIVEN_UP), ms);
    return controller.signal;
  }
}
