import { createKvNode } from '@synod/kv';
import { createMemoryNetwork, createMemoryStorage, createSystem } from '@synod/runtime';

// Puts per second of three nodes in one process, with network and storage in memory: node one-process-worker.js
// OUTSTANDING SECONDS

const KEYS = 1_024;
const VALUE = 'x'.repeat(64);

const [outstanding, seconds] = process.argv.slice(2).map(Number) as [number, number];
const names = ['n1', 'n2', 'n3'];
const network = createMemoryNetwork({ serialise: false });
const nodes = await Promise.all(
  names.map(async (node) => {
    const system = await createSystem({ node, transport: network.transport(), storage: createMemoryStorage() });
    return createKvNode({ system, peers: names.filter((name) => name !== node) });
  }),
);

/** Runs `OUTSTANDING` loops of sequential puts, each against a fixed node. */
async function put(forSeconds: number): Promise<number> {
  const begun = performance.now();
  const end = begun + forSeconds * 1_000;
  let puts = 0;
  const work = async (client: number) => {
    const node = nodes[client % nodes.length] as (typeof nodes)[number];
    for (; performance.now() < end; puts++) await node.put(`k${puts % KEYS}`, VALUE);
  };
  await Promise.all(Array.from({ length: outstanding }, (_, client) => work(client)));
  return (puts / (performance.now() - begun)) * 1_000;
}

await put(3 * seconds); // Node compiles what runs often.
process.stdout.write(`${await put(seconds)}\n`);
process.exit(0);
