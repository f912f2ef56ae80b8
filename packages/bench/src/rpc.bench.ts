import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { median } from 'simple-statistics';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';
import {
  IN_FLIGHT_CALL_COUNTS,
  type MeasureRequest,
  PAYLOADS,
  type Payload,
  type RpcMeasurement,
  SERVER_LOCATIONS,
  type ServerLocation,
} from './rpc/plan.ts';
import { type CopyCounts, formatRpcReport, missedTargets, type RpcRow } from './rpc/report.ts';

// Each contender has its own processes.
// They take turns in short rounds, so that other load on the machine affects all equally.

const places = Object.keys(SERVER_LOCATIONS) as ServerLocation[];
const nameOf = (place: ServerLocation) => place.split(' ').at(-1) as string;

const options = parseArgumentsOrExit({
  name: 'rpc',
  about:
    'Measures calls in a thread, across threads and over loopback, beside comlink, tRPC and a plain WebSocket echo.',
  options: {
    json: JSON_OPTION,
    only: { type: 'string', is: places.map(nameOf), about: 'measure only this place' },
    rounds: { type: 'string', is: 'NUMBER', default: '5', about: 'rounds for each figure; the median counts' },
    heap: {
      type: 'string',
      is: 'NUMBER',
      default: '16',
      about: 'megabytes of objects that each thread holds, as an app does',
    },
    ms: { type: 'string', is: 'NUMBER', default: '200', about: 'milliseconds of a round' },
  },
});
process.env.BENCH_HEAP_MB = options.heap;
const ms = Math.max(1, Number(options.ms));

async function ask(child: ChildProcess, order: MeasureRequest): Promise<RpcMeasurement> {
  child.send(order);
  return (await once(child, 'message'))[0];
}

async function rowOf(place: ServerLocation, children: readonly ChildProcess[], order: MeasureRequest): Promise<RpcRow> {
  const { payload, inFlight } = order;
  for (const child of children) await ask(child, { ...order, ms: 5 * ms });
  const rounds = children.map((): RpcMeasurement[] => []);
  for (let round = 0; round < Math.max(1, Number(options.rounds)); round++)
    for (const [at, child] of children.entries()) rounds[at]?.push(await ask(child, order));
  const [ours = []] = rounds;
  const medians = (of: (measured: RpcMeasurement, round: number) => number) =>
    SERVER_LOCATIONS[place].map((name, at) => [name, median(rounds[at]?.map(of) ?? [])] as const);
  return {
    ...{ place, payload, inFlight },
    perSecond: Object.fromEntries(medians(({ perSecond }) => perSecond)),
    ratios: Object.fromEntries(medians(({ perSecond }, round) => (ours[round]?.perSecond ?? 0) / perSecond).slice(1)),
    ...(inFlight === 1 && { marshalling: median(ours.map((each) => (each.marshallingMs * each.perSecond) / 1_000)) }),
  };
}

async function copiesOf(place: ServerLocation, synod: ChildProcess): Promise<CopyCounts> {
  const copies = async (borrows: boolean) =>
    (await ask(synod, { payload: '64 KB', inFlight: 1, ms, borrows })).copiedBytes / PAYLOADS['64 KB'].length;
  return { place, usual: (await copies(false)) / 2, borrowed: await copies(true) };
}

const rows: RpcRow[] = [];
const copies: CopyCounts[] = [];
for (const place of places.filter((each) => (options.only ?? nameOf(each)) === nameOf(each))) {
  const children = SERVER_LOCATIONS[place].map((name) =>
    fork(new URL('rpc/client.js', import.meta.url), [name, place]),
  );
  for (const child of children) child.on('exit', (status) => status !== 0 && process.exit(1));
  await Promise.all(children.map((child) => once(child, 'message')));
  // Warm up the JIT compiler.
  for (const inFlight of IN_FLIGHT_CALL_COUNTS.toReversed())
    for (const child of children) await ask(child, { payload: 'null', inFlight, ms: 10 * ms });
  for (const payload of Object.keys(PAYLOADS) as Payload[]) {
    process.stderr.write(`${place}, ${payload}\n`);
    for (const inFlight of IN_FLIGHT_CALL_COUNTS) rows.push(await rowOf(place, children, { payload, inFlight, ms }));
  }
  copies.push(await copiesOf(place, children[0] as ChildProcess));
  for (const child of children) child.disconnect();
}
process.stdout.write(
  options.json ? `${JSON.stringify({ rows, copies, missed: missedTargets(rows) })}\n` : formatRpcReport(rows, copies),
);
