import { deepStrictEqual } from 'node:assert';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { loadRpcEndpoints } from './contender.ts';
import { type MeasureRequest, PAYLOADS, type RpcLibrary, type RpcMeasurement, type ServerLocation } from './plan.ts';

// The client process of one library and server location.
// It starts its server, and runs the measurements that the bench requests.

const [contender, place] = process.argv.slice(2) as [RpcLibrary, ServerLocation];
const SERVER = new URL('server.js', import.meta.url);

async function target(): Promise<string | Worker | undefined> {
  if (place === 'in a thread') return undefined;
  if (place === 'across threads') return new Worker(SERVER, { argv: [contender] });
  return (await once(fork(SERVER, [contender]), 'message'))[0];
}

const caller = await (await loadRpcEndpoints(contender)).connect(await target());
const { echo, lend = echo, prepare = (payload) => payload } = caller;
const { costs = async () => ({ marshallingMs: 0, copiedBytes: 0 }) } = caller;

async function measure({ payload, inFlight, ms, borrows }: MeasureRequest): Promise<RpcMeasurement> {
  const value = prepare(PAYLOADS[payload]);
  deepStrictEqual(await echo(value), value);
  const call = borrows ? lend : echo;
  const before = await costs();
  const begun = performance.now();
  let calls = 0;
  const loop = async () => {
    for (; performance.now() - begun < ms; calls++) await call(value);
  };
  await Promise.all(Array.from({ length: inFlight }, loop));
  const perSecond = (1_000 * calls) / (performance.now() - begun);
  const after = await costs();
  return {
    perSecond,
    marshallingMs: (after.marshallingMs - before.marshallingMs) / calls,
    copiedBytes: (after.copiedBytes - before.copiedBytes) / calls,
  };
}

process.on('message', async (order: MeasureRequest) => process.send?.(await measure(order)));
process.on('disconnect', () => process.exit()).send?.('ready');
