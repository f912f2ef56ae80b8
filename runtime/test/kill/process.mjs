import { writeSync } from 'node:fs';
import { createLmdbStorage, createSystem } from '../../dist/index.js';
import { pay } from './order.mjs';

// Prints each effect of the order, and kills its own process at the first one of the given kind.

const [directory, count, fatal] = process.argv.slice(2);
const system = await createSystem({ node: 'a', storage: createLmdbStorage({ cluster: 'shop', directory }) });
await pay(system, Number(count), (kind, number) => {
  writeSync(1, `${JSON.stringify([kind, number])}\n`);
  if (kind === fatal) process.kill(process.pid, 'SIGKILL');
});
await system.shutdown();
