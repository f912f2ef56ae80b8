import { address } from '@synod/protocol';
import { createMachine } from 'xstate';
import type { Incarnation } from '../../world.ts';
import { NAMES_PERIODS } from '../bounds.ts';
import type { Deployment, Workload } from '../deployment.ts';
import { clusterOf } from './membership.ts';

const worker = createMachine({});

/** Each member registers a lasting name. One member also registers and removes a name for each session. */
export function registry(deployment: Deployment): Workload {
  const { world, plan, running } = deployment;
  const busy = plan.nodes.at(-1) as string;
  const sessionName = (number: number) => `name-${plan.seed}-${number}-x`;
  const workers = new WeakSet<Incarnation>();
  let sessions = 0;
  let checks = 0;

  /** Runs `change` unless the actor has ended, which it does while its system stops. */
  function whileAlive(change: () => void): void {
    try {
      change();
    } catch (error) {
      if ((error as { code?: string }).code !== 'ACTOR_UNKNOWN') throw error;
    }
  }

  async function serveSessions(incarnation: Incarnation): Promise<void> {
    const { registry } = clusterOf(incarnation);
    const actor = address('worker', busy);
    const names = Array.from({ length: plan.namesPerPeriod }, () => sessionName(++sessions));
    for (const name of names) whileAlive(() => registry.register(name, actor));
    await incarnation.process.sleep(plan.periodMs / 2);
    for (const name of names) registry.unregister(name, actor);
  }

  return {
    async start(incarnation) {
      const actor = await incarnation.system.spawn('worker', worker);
      clusterOf(incarnation).registry.register('workers', actor.address);
      workers.add(incarnation);
      if (incarnation.node === busy)
        deployment.repeat(incarnation, plan.periodMs / 2, () => serveSessions(incarnation));
    },
    async check(majority) {
      const nodes = [...majority, ...deployment.pods];
      const expected = String(nodes.map((node) => address('worker', node)).sort());
      const fresh = `check-${++checks}`;
      const ended = sessions;
      await world.within(NAMES_PERIODS * plan.periodMs, 'members know the live names', () => {
        const all = nodes.flatMap((node) => running.get(node) ?? []).filter((each) => workers.has(each));
        if (all.length < nodes.length) return 'a member is not running';
        for (const each of all)
          whileAlive(() => clusterOf(each).registry.register(fresh, address('worker', each.node)));
        for (const each of all) {
          const { registry } = clusterOf(each);
          const wrong = ['workers', fresh].find((name) => String(registry.lookup(name)) !== expected);
          if (wrong) return `${each.node} finds [${registry.lookup(wrong)}] under ${wrong}; expected [${expected}]`;
        }
        for (const each of all)
          for (let number = ended; number > 0; number--)
            if (clusterOf(each).registry.lookup(sessionName(number)).length > 0)
              return `${each.node} finds the removed ${sessionName(number)}`;
        return undefined;
      });
    },
  };
}
