import { type RunResult, SimulatedWorld, type WorldOptions } from '../world.ts';
import { MEMBERS_PERIODS } from './bounds.ts';
import { Deployment } from './deployment.ts';
import { checkMemory, checkTraffic } from './footprint.ts';
import { openLaterGroup } from './later-groups.ts';
import { Nemesis } from './nemesis.ts';
import type { Plan } from './plan.ts';
import { coordination } from './workloads/coordination.ts';
import { membership } from './workloads/membership.ts';
import { registry } from './workloads/registry.ts';
import { replication } from './workloads/replication.ts';
import { requests } from './workloads/requests.ts';
import { visitors } from './workloads/visitors.ts';

const WORKLOADS = {
  membership: [membership, registry],
  replicate: [replication],
  coordinate: [coordination],
  visitors: [visitors],
};

/** Memory and traffic are judged after at least this many members have come and gone. */
const MANY_PODS = 100;

const MAX_PODS_PER_ROUND = 25;

/** Runs the cluster of a plan through its rounds of faults, until the first violation. */
export async function runPlan(plan: Plan, print?: WorldOptions['print']): Promise<RunResult> {
  const world = new SimulatedWorld({ seed: plan.seed, links: plan.links, print });
  const deployment = new Deployment(world, plan);
  const workloads = [...plan.layers.flatMap((layer) => WORKLOADS[layer]), requests];
  deployment.workloads.push(...workloads.map((create) => create(deployment)));
  await world.run(() => runRounds(deployment));
  if (plan.pods >= MANY_PODS && !world.violation) await world.run(() => checkTraffic(deployment));
  if (plan.pods >= MANY_PODS && !world.violation) await checkMemory(deployment);
  for (const node of deployment.nodes) {
    const process = deployment.running.get(node)?.process;
    if (process) process.isDead = true;
  }
  return world.result;
}

async function runRounds(deployment: Deployment): Promise<void> {
  const { world, plan, workloads } = deployment;
  const random = world.random('rounds');
  const nemesis = new Nemesis(deployment);
  const check = async (nodes: readonly string[]) => {
    for (const workload of workloads) await workload.check?.(nodes);
  };
  const podsPerRound = Math.min(MAX_PODS_PER_ROUND, Math.floor(plan.pods / plan.rounds));
  const replacePods = async (count: number) => {
    for (let left = count; left > 0; left--) {
      await deployment.replacePod();
      await world.sleep(random.between(0, 8 * plan.periodMs));
    }
    if (count > 0) await check(plan.nodes);
  };
  // A split-brain strategy may stop the majority too, so no service is required of it.
  const duringOutage = plan.splitBrain ? () => world.sleep(MEMBERS_PERIODS * plan.periodMs) : check;

  for (const node of random.shuffle(plan.nodes)) {
    await deployment.start(node);
    await world.sleep(random.pick([0, 0, plan.periodMs]));
  }
  await check(plan.nodes);
  for (let round = 1; round <= plan.rounds; round++) {
    await replacePods(podsPerRound);
    deployment.phase = plan.nodes.length > 2 && random.chance(0.4) ? 'outage' : 'storm';
    world.note(`round ${round}: ${deployment.phase}`);
    await (deployment.phase === 'outage' ? nemesis.outage(duringOutage) : nemesis.storm());
    deployment.phase = 'calm';
    world.note('the faults have ended');
    await check(plan.nodes);
  }
  // A split-brain strategy may stop the nodes that open the group.
  for (let group = 1; group <= (plan.splitBrain || plan.replicas.length === 0 ? 0 : plan.laterGroups); group++) {
    await openLaterGroup(deployment, `later${group}`);
    await check(plan.nodes);
  }
  // A restart frees what a node has leaked, so most pods come after the last fault.
  await replacePods(plan.pods - plan.rounds * podsPerRound);
}
