/** @module-tag slow */

import { expect, it } from 'vitest';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

it.each([
  { commands: 1, messages: 6 },
  { commands: 2, messages: 2 },
])('before any reply, three batches of $commands take $messages messages', async ({ commands, messages }) => {
  const cluster = await ReplicatedTestCluster.start<number, null, null>({
    stateMachine: { initial: 0, apply: (count) => [count + 1, null] },
  });
  const leader = cluster.node(cluster.leader as Name);
  await cluster.settle(leader.execute(null));
  let sent = 0;
  cluster.delayMs = 10;
  cluster.isCut = (from, to) => {
    if (from !== to) sent++;
    return false;
  };
  const answers: Promise<null>[] = [];
  for (let batch = 0; batch < 3; batch++) {
    answers.push(...Array.from({ length: commands }, () => leader.execute(null)));
    await cluster.clock.advance(0);
  }
  expect(sent).toBe(messages);
  await cluster.settle(Promise.all(answers));
});
