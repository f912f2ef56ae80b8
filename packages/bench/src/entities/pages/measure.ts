import { type ChildProcess, fork } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import type pg from 'pg';
import { chunk } from 'simple-statistics';
import { measureLoad } from '../../rounds.ts';
import type { EntitiesBenchPlan } from '../measure.ts';
import { answerOf } from '../subscribers.ts';
import { PAGES } from './page.ts';
import type { NewRun } from './run.ts';

const PARALLEL_JOINS = 100;
const RUNS_PER_SECOND = 20;
const MISSED_AFTER_MS = 60_000;

/** A phase lasts this many times the option `seconds`. By default, it then includes one heartbeat of each stream. */
const PHASE_FACTOR = 10;

/** Returns the cost of a phase for each second, and the delays that it reports. */
async function measurePhase(server: ChildProcess, database: pg.Pool, phase: () => Promise<number[]>) {
  const sentBytes = () => {
    server.send('bytes');
    return answerOf<number>(server);
  };
  const bytesBefore = await sentBytes();
  const begunAt = performance.now();
  const load = await measureLoad([{ pid: server.pid as number }], [database], phase);
  return {
    serverMs: (load.serverCpuUs * load.perSecond) / 1_000,
    databaseMs: (load.databaseCpuUs * load.perSecond) / 1_000,
    sentKb: ((await sentBytes()) - bytesBefore) / (performance.now() - begunAt),
    p50Ms: load.p50Ms,
    p99Ms: load.p99Ms,
  };
}

async function measureKind(list: keyof typeof PAGES, plan: EntitiesBenchPlan, database: pg.Pool) {
  const { pages, seconds, databaseUrl } = plan;
  plan.progress(`${list}: ${pages} pages`);
  const server = fork(new URL('server.js', import.meta.url), [list, `${pages}`, `${databaseUrl}`], {
    stdio: ['ignore', 2, 2, 'ipc'],
  });
  const url = `http://127.0.0.1:${await answerOf(server)}/runs`;
  const shown = new EventEmitter().setMaxListeners(0);
  const untilShown = ({ id, owner }: NewRun) =>
    once(shown, `${owner} ${id}`, { signal: AbortSignal.timeout(MISSED_AFTER_MS) });
  const closers: (() => unknown)[] = [];
  const open = (owner: string) => {
    closers.push(
      PAGES[list](url, owner, (items) => {
        for (const { id } of items) shown.emit(`${owner} ${id}`);
      }),
    );
    return untilShown({ id: `${owner}-0`, owner });
  };
  const users = Array.from({ length: pages }, (_, user) => `${user}`);
  for (const some of chunk(users, PARALLEL_JOINS)) await Promise.all(some.map(open));

  async function addRun(at: number): Promise<number> {
    await setTimeout((1_000 * at) / RUNS_PER_SECOND);
    const run = { id: `new-${at}`, owner: `${at % pages}` };
    const begunAt = performance.now();
    server.send(run);
    await untilShown(run);
    return performance.now() - begunAt;
  }
  const length = Math.ceil(PHASE_FACTOR * seconds * RUNS_PER_SECOND);
  const busy = await measurePhase(server, database, () => Promise.all(Array.from({ length }, (_, at) => addRun(at))));
  const idle = await measurePhase(server, database, () => setTimeout(1_000 * PHASE_FACTOR * seconds, [0]));
  await Promise.all(closers.map((close) => close()));
  server.disconnect();
  await once(server, 'exit');
  return [
    { list, pages, runsPerSecond: RUNS_PER_SECOND, ...busy },
    { list, pages, runsPerSecond: 0, ...idle, p50Ms: undefined, p99Ms: undefined },
  ];
}

/** Compares pages with a live list to pages that poll a table. It throws if a new run does not reach its page. */
export async function measureEntityPages(plan: EntitiesBenchPlan) {
  if (!plan.database) return [];
  const baseline = await measureKind('polling', plan, plan.database);
  const live = await measureKind('live', plan, plan.database);
  const cpuOf = (row?: (typeof live)[number]) => (row ? row.serverMs + row.databaseMs : 0);
  return [baseline, live].flatMap((rows) =>
    rows.map((row, at) => ({ ...row, cost: cpuOf(row) / cpuOf(baseline[at]) })),
  );
}
