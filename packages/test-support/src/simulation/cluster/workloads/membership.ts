import type { MemberView } from '@synod/protocol/internal/host';
import type { ClusterHandle } from '@synod/runtime';
import type { Incarnation } from '../../world.ts';
import { MEMBERS_PERIODS } from '../bounds.ts';
import type { Deployment, Workload } from '../deployment.ts';

export const clusterOf = ({ system }: Incarnation): ClusterHandle => system.cluster as ClusterHandle;

/** Names one run of a node, by the metadata that the deployment gave it. */
const runOf = ({ node, metadata }: MemberView): string => `${node}#${metadata.start}`;

/** Apps watch the members of their cluster. */
export function membership(deployment: Deployment): Workload {
  const { world, plan, running } = deployment;
  const runs = new WeakMap<Incarnation, string>();
  const downed = new WeakSet<Incarnation>();

  function died(observer: Incarnation, member: MemberView): void {
    if (!plan.splitBrain || deployment.phase !== 'outage' || !deployment.isRunning(observer)) return;
    const subject = running.get(member.node);
    const isRunning = subject && runs.get(subject) === runOf(member) && !downed.has(subject);
    world.check(
      'a member stops before its death is announced',
      isRunning && `${observer.node} announces the death of ${member.node}, which still runs`,
    );
  }

  function disagreement(nodes: readonly string[]): string | undefined {
    const stopped = nodes.find((node) => !running.has(node) || downed.has(running.get(node) as Incarnation));
    if (stopped) return `${stopped} is not running`;
    const all = nodes.map((node) => running.get(node) as Incarnation);
    const list = (items: string[]) => items.sort().join(', ');
    const expected = list(all.map((each) => `${runs.get(each)} alive`));
    for (const each of all) {
      const seen = list(clusterOf(each).members.map((member) => `${runOf(member)} ${member.status}`));
      if (seen !== expected) return `${each.node} sees ${seen}; expected ${expected}`;
    }
    return undefined;
  }

  return {
    start(incarnation) {
      const { members, events$ } = clusterOf(incarnation);
      runs.set(incarnation, runOf(members.find(({ node }) => node === incarnation.node) as MemberView));
      events$.subscribe((event) => {
        world.note(`${incarnation.node} sees: ${event.type} ${'member' in event ? runOf(event.member) : event.text}`);
        if (event.type === 'downed') downed.add(incarnation);
        if (event.type === 'died') died(incarnation, event.member);
      });
    },
    check: (nodes) =>
      world.within(MEMBERS_PERIODS * plan.periodMs, 'there is one cluster', () =>
        disagreement([...nodes, ...deployment.pods]),
      ),
  };
}
