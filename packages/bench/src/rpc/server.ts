import { parentPort } from 'node:worker_threads';
import { load } from './contender.ts';
import type { Contender } from './plan.ts';

// The server of one contender, as a worker or as a process.

const url = await (await load(process.argv[2] as Contender)).serve(parentPort);
if (url) process.on('disconnect', () => process.exit()).send?.(url);
