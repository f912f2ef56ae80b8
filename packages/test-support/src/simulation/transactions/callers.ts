import type { RandomStream } from '@synod/protocol/internal/values';
import { isSimulated } from './calls.ts';
import type { Fleet } from './fleet.ts';
import type { Decision, Request } from './oracle.ts';
import type { Feature } from './plan.ts';
import { type Operation, resourcesOf } from './resources.ts';

/** The work that a caller wants done. A retry repeats it. */
export interface Order extends Partial<Pick<Operation, 'padding' | 'isHot' | 'workMs'>> {
  readonly addresses: readonly string[];
  readonly key?: string | undefined;
  /** The address that refuses. */
  readonly refuser?: string | undefined;
}

/** The codes with which `run` may fail. */
const EXPECTED = /^(TRANSACTION_|STORAGE_|SYSTEM_)/;

/** The callers of `run`. They report each request and each answer to the oracle. */
export class Callers {
  readonly addresses: readonly string[];
  /** The orders with a key whose callers have not learned a decision. */
  readonly unanswered = new Set<Order>();
  readonly #fleet: Fleet;
  readonly #random: RandomStream;
  #keys = 0;

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#random = fleet.world.random('callers');
    const { isShared, nodes } = fleet.plan;
    const names = resourcesOf(fleet.plan);
    this.addresses = isShared ? names : nodes.flatMap((node) => names.map((name) => `${name}@${node}`));
  }

  /** Places orders on `nodes` until `task` has ended, and waits for their callers. */
  async during(task: Promise<unknown>, meanGapMs: number, nodes = this.#fleet.nodes): Promise<void> {
    const { world } = this.#fleet;
    const ended = task.then(() => true);
    const orders: Promise<void>[] = [];
    do orders.push(this.#place(nodes));
    while (!(await Promise.race([ended, world.sleep(this.#random.between(0, 2 * meanGapMs))])));
    await Promise.all(orders);
  }

  /** Calls `run` once. Returns undefined if the node is down, dies, or gives an indefinite error. */
  async run(node: string, order: Order, timeoutMs = 15_000): Promise<Decision | 'refused' | undefined> {
    const { world, oracle, instances } = this.#fleet;
    const instance = instances.get(node);
    const host = this.#fleet.host(node);
    if (!instance || !host || instance.process.isPaused) return;
    const { addresses, key, refuser, padding = '', isHot = false, workMs = 0 } = order;
    const request: Request = { node, protocol: instance.protocol, addresses, key };
    const number = oracle.requested(request);
    const operationOf = (address: string): Operation => ({
      request: number,
      address,
      isRefused: address === refuser,
      padding,
      isHot,
      workMs,
    });
    const operations = Object.fromEntries(addresses.map((address) => [address, operationOf(address)]));
    world.note(`${node} runs request ${number} on ${addresses} with ${key ?? 'no key'}`);
    const late = () => world.fail('run ends within its timeout', `request ${number} on ${node} does not`);
    const timer = instance.process.clock.setTimer(late, 1.1 * timeoutMs + 1_000);
    try {
      const died = new Promise<void>((resolve) => instance.onEnd.add(resolve));
      // Each try has its own number in its operations, so a used key is refused with the first result.
      const answer = host.run(operations, { timeoutMs, ...(key && { key }) }).then(
        (result) => ({ result, isRefused: false }),
        (error) =>
          error.code === 'KEY_REUSED' ? { result: error.details.outcome, isRefused: true } : Promise.reject(error),
      );
      const { result, isRefused = false } = (await Promise.race([answer, died])) ?? {};
      if (!result || instance.process.isDead) return;
      world.note(`request ${number} ${isRefused ? 'is refused with' : 'returns'} ${JSON.stringify(result)}`);
      oracle.answered(request, result, isRefused);
      return result.decision;
    } catch (error) {
      if (instance.process.isDead) return;
      const { code = '', definite, stack } = error as { code?: string; definite?: boolean; stack?: string };
      world.note(`request ${number} fails with ${code}`);
      if (!EXPECTED.test(code)) world.fail('no unexpected error', `${code} ${stack}`);
      world.count(definite ? 'definite error' : 'indefinite error');
      if (definite) oracle.ban(request, `its error ${code} was definite`);
      return definite ? 'refused' : undefined;
    } finally {
      timer.cancel();
    }
  }

  /** Calls `status` once. It may never resolve if the process dies. */
  async status(node: string, id: string): Promise<Decision | undefined> {
    const { world, oracle, instances } = this.#fleet;
    const process = instances.get(node)?.process;
    if (process?.isPaused) return;
    try {
      const decision = await this.#fleet.host(node)?.status(id);
      if (!decision || process?.isDead) return;
      world.count(`status ${decision}`);
      oracle.decided(id, decision, `status on ${node}`);
      return decision;
    } catch (error) {
      const { code = '' } = error as { code?: string };
      if (isSimulated(error) || /STORAGE_|SYSTEM_/.test(code)) return;
      throw error;
    }
  }

  async #place(nodes: readonly string[]): Promise<void> {
    const { world, plan } = this.#fleet;
    const random = this.#random;
    const sometimes = (feature: Feature, share: number) => plan.features.includes(feature) && random.chance(share);
    const addresses = random.shuffle(this.addresses).slice(0, random.pick([1, 2, 2, 3, 3, 4]));
    if (sometimes('unknown resources', 0.05))
      addresses.push(plan.isShared ? 'unknown' : `unknown@${random.pick(this.#fleet.nodes)}`);
    const isConcurrent = sometimes('concurrent retries', 0.2);
    const order: Order = {
      addresses,
      key: isConcurrent || sometimes('keys', 0.6) ? `order#${this.#keys++}` : undefined,
      isHot: sometimes('hot rows', 0.4),
      // A full disk still takes small writes.
      padding: sometimes('large operations', 0.1) ? 'x'.repeat(20_000) : '',
    };
    const attempt = async (afterMs: number) => {
      await world.sleep(random.between(0, afterMs));
      const refuser = sometimes('refusals', 0.15) ? random.pick(addresses) : undefined;
      const retry = { ...order, addresses: random.shuffle(addresses), refuser };
      if (await this.run(random.pick(nodes), retry, random.pick([500, 4_000, 15_000]))) this.unanswered.delete(order);
    };
    if (order.key) this.unanswered.add(order);
    await Promise.all([attempt(0), isConcurrent && attempt(random.pick([0, 200]))]);
    if (order.key && random.chance(0.6)) await attempt(random.pick([0, 2_000, 10_000]));
  }
}
