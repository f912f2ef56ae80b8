import {
  type Clock,
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  type LogEntry,
  type System,
  systemClock,
} from '@synod/runtime';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { onTestFinished } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { type EntitiesOptions, entities } from '../src/index.ts';
import { postgresStore } from '../src/stores/postgres/index.ts';
import { replicatedStore } from '../src/stores/replicated/index.ts';

export const STORES = ['local', 'replicated', ...(lacksPostgres ? [] : ['postgres'])];

/** Real time, except that a host does not wait half a minute before it looks for stranded entities. */
const clock: Clock = { ...systemClock, setTimer: (run, ms) => systemClock.setTimer(run, ms === 30_000 ? 100 : ms) };

/** One host after another on the same store. */
export async function deployments(kind: string) {
  const storage = createMemoryStorage();
  const pool = kind === 'postgres' ? postgresPool((await startPostgres()).url) : undefined;
  const raft = { heartbeatIntervalMs: 20, electionTimeoutMs: [50, 100] } as const;
  const logs: LogEntry[] = [];
  let system: System | undefined;
  onTestFinished(() => system?.shutdown());

  /** Replaces the host. Returns the function that opens a kind on it. */
  async function restart() {
    await system?.shutdown();
    logs.length = 0;
    const transport = createMemoryNetwork().transport();
    system = await createSystem({ node: 'a', clock, storage, transport, log: (entry) => logs.push(entry) });
    const store = pool ? postgresStore(pool) : kind === 'replicated' ? replicatedStore({ peers: [], raft }) : undefined;
    const common = { system, store, shards: 2, uncheckedShape: true };
    return (machine: AnyStateMachine, options: Partial<EntitiesOptions> = {}) =>
      entities({ ...common, name: machine.id, machine, ...options });
  }

  const deploy = async (machine: AnyStateMachine, options?: Partial<EntitiesOptions>) =>
    (await restart())(machine, options);
  return { deploy, restart, logs, pool, system: () => system as System };
}
