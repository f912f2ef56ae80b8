/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { memberInput, nodesOf } from '@synod/cluster/launcher/protocol';
import { logStep } from '@synod/cluster/launcher/step-log';
import { actorOf, nodeOf, type Protocol } from '@synod/protocol';
import {
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type System,
} from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { loadNamedSpecification, specificationNames } from '@synod/workbench/load/specifications';
import { expect, it, onTestFinished } from 'vitest';
import { RunJudge } from '../src/run/judge.ts';

it.for(specificationNames())('the judge finds no violation in %s on the runtime', async (name, { skip }) => {
  const { roles, simulations } = await loadNamedSpecification(name);
  const [simulation] = simulations;
  if (!simulation) return skip();
  const size = { nodes: simulation.nodes.default, clients: simulation.clients.default };
  const configuration = simulation.configure({ ...size, seed: 1, seconds: 2 });
  const { members, requests = [], faults = ['crash'], crashStop } = configuration;
  const path = join(await emptyDirectory(), 'log');
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ serialise: true, schedule: (deliver) => void clock.setTimer(deliver, 5) });
  const disks = new Map(nodesOf(configuration).map((node) => [node, createMemoryStorage()]));
  const systems = new Map<string, System>();
  const start = async (node: string, restarts: number) => {
    const storage = disks.get(node) ?? createMemoryStorage();
    const system = await createSystem({ node, clock, storage, transport: network.transport(), log: false, seed: 1 });
    onTestFinished(() => system.kill());
    systems.set(node, system);
    system.trace$.subscribe((record) => logStep(path, record, restarts));
    for (const member of members.filter(({ address }) => nodeOf(address) === node))
      await system.spawn(actorOf(member.address), roles[member.role] as Protocol, {
        input: memberInput(member, restarts),
      });
  };
  for (const node of disks.keys()) await start(node, 0);
  for (const { to, from = `system@${nodeOf(to)}` as const, event, atMs } of requests)
    clock.setTimer(() => internalsOf(systems.get(nodeOf(to)) as System).host.send(from, to, event), atMs);
  await clock.advance(1_000);
  const victim = members.findLast(({ stable }) => !stable);
  if (victim && faults.includes('crash') && !crashStop) {
    await systems.get(nodeOf(victim.address))?.kill();
    await disks.get(nodeOf(victim.address))?.close();
    await start(nodeOf(victim.address), 1);
  }
  await clock.advance(1_000);
  const judge = new RunJudge(roles, configuration);
  for (const line of readFileSync(path, 'utf8').split('\n').filter(Boolean)) judge.next(JSON.parse(line));
  judge.judgeHistory();
  const hasSecrets = Object.values(roles).some(({ secrets }) => secrets?.length);
  const expected = hasSecrets ? /^Not judged/ : /^(Holds|Reached|Not reached|Not judged: (it |a real run|an oracle))/;
  const others = judge.properties.filter(({ message = '' }) => !expected.test(message));
  expect(others.map(({ message }) => message)).toEqual([]);
});
