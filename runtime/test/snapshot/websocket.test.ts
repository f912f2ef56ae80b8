import { expect, it } from 'vitest';
import { createWebSocketTransport, type WebSocketTransport } from '../../src/index.ts';
import { banks, moneyIn, nodes, open } from './bank.ts';

it('takes a snapshot of processes that send money to each other over WebSockets', async () => {
  const transports = new Map<string, WebSocketTransport>();
  const urlOf = (node: string) => transports.get(node)?.url;
  const systems = await banks((node) => {
    const transport = createWebSocketTransport({ cluster: 'bank', listen: { port: 0 }, peers: urlOf });
    transports.set(node, transport);
    return { transport };
  });
  await open(systems);
  for (const system of systems) system.send(`a@${system.node}`, { type: 'Money', amount: 70 });
  for (let count = 0; count < 2; count++)
    for (const system of systems) expect(moneyIn(await system.snapshot())).toBe(810);
  expect(systems).toHaveLength(nodes.length);
});
