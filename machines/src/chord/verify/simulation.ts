import { address, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { hasIdealFingers, idealRing, noKeyLost } from './properties.ts';

const FOUNDERS = 4;
const items = upTo(12).map((index) => ({ key: `key-${index}`, value: 0, version: 0 }));
const nodeAt = (index: number) => address('chord', `n${index}`);

function requestsFor(nodes: number) {
  const uses = upTo(120).map((index) => {
    const key = `key-${1 + (index % 17)}`;
    const event = index % 2 ? { type: 'chord.lookup', key } : { type: 'chord.put', key, value: index, version: index };
    return { to: nodeAt(1 + (index % nodes)), event, atMs: 250 * index };
  });
  const changes = upTo(nodes)
    .slice(FOUNDERS, FOUNDERS + 8)
    .flatMap((node, turn) => [
      { to: nodeAt(node), event: { type: 'chord.leave' }, atMs: 3_000 * (turn + 1) },
      { to: nodeAt(node), event: { type: 'chord.join' }, atMs: 3_000 * (turn + 2) },
    ]);
  return [...uses, ...changes];
}

/** Random faults exceed what Zave's invariant assumes. The ring may break, and has to heal. */
export const churn: Simulation = {
  name: 'churn',
  about: 'Four nodes found a ring. The others join, leave and come back, while all put and look up keys.',
  nodes: { default: 8, min: 1, max: 64 },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes }) => {
    const input = { founders: upTo(Math.min(nodes, FOUNDERS)).map(nodeAt), listLength: FOUNDERS - 1, stabilizeMs: 500 };
    return {
      members: upTo(nodes).map((node) => ({
        address: nodeAt(node),
        role: 'node',
        input: node === 1 ? { ...input, items } : input,
      })),
      requests: requestsFor(nodes),
      properties: [noKeyLost(items)],
      progress: {
        about: 'the members form one ring with correct successor lists and fingers, and each key is at its owner',
        withinMs: 60_000 + 1_000 * nodes,
        holds: (now) => idealRing.holds(now) && hasIdealFingers(now),
      },
    };
  },
};
