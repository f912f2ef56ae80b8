import { expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { createMemoryNetwork, createSystem, createVirtualClock } from '../src/index.ts';

it.each(['Watch', 'Observe'])('an idle actor forgets a node that does not renew its %s', async (type) => {
  const clock = createVirtualClock();
  const network = createMemoryNetwork();
  const start = async (node: string) => {
    const system = await createSystem({ node, clock, transport: network.transport(), log: false });
    onTestFinished(() => system.kill());
    return system;
  };
  const server = await start('server');
  await server.spawn('a', createMachine({}));
  const request = { type, actor: 'a', ...(type === 'Observe' && { seen: '' }) };
  for (const node of ['gone', 'present']) {
    await clock.advance(3_600_000);
    (await start(node)).send('system@server', request);
    await clock.advance(0);
  }
  const told = new Set<string>();
  server.trace$.subscribe((record) => record.type === 'send' && told.add(record.to));
  await server.stop('a');
  expect([...told]).toEqual(['system@present']);
});
