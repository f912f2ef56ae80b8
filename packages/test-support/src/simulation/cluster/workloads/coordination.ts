import { type Coordination, coordinate, type Lock, type Singleton } from '@synod/replicated';
import { createMachine } from 'xstate';
import type { Incarnation } from '../../world.ts';
import { LOCK_MS } from '../bounds.ts';
import { type Deployment, ignoreCoded, type Workload } from '../deployment.ts';
import { createResponder } from './requests.ts';

/** Apps compete for a lock, hold one lock for each process, and ask a singleton. */
export function coordination(deployment: Deployment): Workload {
  const { world, plan, ledger, running } = deployment;
  const random = world.random('coordination');
  const handles = new WeakMap<Incarnation, Coordination>();
  const singletons = new WeakMap<Incarnation, Singleton>();
  const holders = new Map<string, { readonly incarnation: Incarnation; readonly lock: Lock }>();
  const boundMs = LOCK_MS + 2 * (plan.leaseMs ?? 5_000);
  /** The process in which the singleton has started last. */
  let host: Incarnation | undefined;
  let starts = 0;

  function lock(incarnation: Incarnation, name: string, timeoutMs: number): Promise<Lock> | undefined {
    const granted = (lock: Lock) => {
      if (lock.signal.aborted) return lock;
      const last = holders.get(name);
      const isHeld = last && !last.incarnation.process.isDead && !last.lock.signal.aborted;
      world.check('a lock has one holder', isHeld && `${last.incarnation.node} and ${incarnation.node} hold ${name}`);
      world.check('tokens rise', last && last.lock.token >= lock.token && `${lock.token} follows ${last.lock.token}`);
      holders.set(name, { incarnation, lock });
      return lock;
    };
    return handles.get(incarnation)?.lock(name, { timeoutMs }).then(granted);
  }

  function singletonMachine(incarnation: Incarnation) {
    const { node, process } = incarnation;
    const act = () => {
      if (!process.isDead)
        world.check('one singleton runs', host !== incarnation && `it runs on ${node} and ${host?.node}`);
    };
    return createMachine({
      ...createResponder(ledger, act).config,
      entry: () => {
        host = incarnation;
        world.note(`the singleton starts on ${node}`);
      },
      initial: 'working',
      states: { working: { after: { 200: { target: 'working', reenter: true, actions: act } } } },
    });
  }

  function ask(incarnation: Incarnation, timeoutMs: number, id = ledger.open()): Promise<unknown> | undefined {
    const reply = singletons.get(incarnation)?.ask({ type: 'Request', id }, { timeoutMs });
    world.background(async () =>
      reply?.catch((error) => incarnation.process.isDead || ledger.failed(id, error, false)),
    );
    return reply;
  }

  /** Polls for each lock whose holder is not among `nodes`, and for a new one. */
  async function checkLocks(nodes: readonly string[]): Promise<void> {
    const isGone = (holder: Incarnation) => !deployment.isRunning(holder) || !nodes.includes(holder.node);
    const orphans = [...holders].filter(([name, { incarnation }]) => name !== 'shared' && isGone(incarnation));
    const poll = (name: string, property: string) => {
      const timeoutMs = random.pick([2_000, 3_000, 30_000]);
      const attempt = (each: Incarnation) => lock(each, name, timeoutMs)?.then((held) => held.release());
      return deployment.succeeds(boundMs, property, nodes, attempt);
    };
    await Promise.all([
      poll('unused', 'a free lock is granted'),
      ...orphans.map(([name]) => poll(name, "a dead holder's lock is granted")),
    ]);
  }

  /** Asks once, perhaps while the singleton moves. The request may fail only if it has left. */
  async function checkWaitingRequest(node: string): Promise<void> {
    await world.sleep(random.between(0, 5_000));
    const incarnation = running.get(node);
    const id = ledger.open();
    if (!incarnation || !singletons.has(incarnation)) return;
    const failure = ask(incarnation, boundMs, id)?.then(() => undefined, String);
    const error = await Promise.race([failure, world.sleep(boundMs + 1_000).then(() => 'no result')]);
    const isLost = error && deployment.isRunning(incarnation) && !ledger.hasLeft(id);
    world.check('a waiting request reaches the singleton', isLost && `${id} never left ${node}: ${error}`);
  }

  return {
    async start(incarnation) {
      const { node, system, process } = incarnation;
      if (!plan.replicas.includes(node)) return;
      const { raft, leaseMs } = plan;
      const peers = plan.replicas.filter((peer) => peer !== node);
      const handle = await coordinate({ system, clock: process.clock, peers, raft, ...(leaseMs && { leaseMs }) });
      handles.set(incarnation, handle);
      const ownName = `process-${++starts}`;
      let own: Lock | undefined;
      deployment.repeat(incarnation, 500, async () => {
        if (!own || own.signal.aborted) own = await lock(incarnation, ownName, 30_000)?.catch(ignoreCoded);
      });
      deployment.repeat(incarnation, 2_000, async () => {
        const held = await lock(incarnation, 'shared', random.pick([100, 2_000, 30_000]))?.catch(ignoreCoded);
        await process.sleep(random.between(0, 3_000));
        await held?.release();
      });
      singletons.set(incarnation, await handle.singleton('scheduler', singletonMachine(incarnation)));
      deployment.repeat(incarnation, 2_000, () => void ask(incarnation, random.pick([200, 5_000])));
    },
    async check(nodes) {
      // A lease needs space in the log.
      if (nodes.some((node) => world.disk(node).isFull)) return;
      await Promise.all([
        checkLocks(nodes),
        checkWaitingRequest(random.pick(nodes)),
        ...nodes.map((node) =>
          deployment.succeeds(boundMs, 'the singleton answers', [node], (each) => ask(each, 5_000)),
        ),
      ]);
    },
  };
}
