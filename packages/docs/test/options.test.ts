/** @module-tag slow */

import { ModelBrowser } from '@synod/checker';
import { entities, sqlSender } from '@synod/entities';
import { createEntityClient } from '@synod/entities/client';
import { replicatedStore } from '@synod/entities/replicated';
import { startInspector } from '@synod/inspector';
import { createKvNode, createKvServer, createShardedKvNode } from '@synod/kv';
import { createKvClient } from '@synod/kv/client';
import { chandyLamport } from '@synod/machines/chandy-lamport';
import { swim } from '@synod/machines/swim';
import { specification } from '@synod/machines/two-phase-commit';
import { coordinate, replicate } from '@synod/replicated';
import { createMemoryNetwork, createMemoryStorage, createSystem, type System } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import { storedMachine } from '@synod/stored';
import { transactions } from '@synod/transactions';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { createMachine } from 'xstate';
import { type OptionsParameter, optionsParameters } from './support/options-parameters.ts';

const NO_OPTIONS = 'it takes data that Synod has made, or an implementation';
const CALLED_BY_SYNOD = 'Synod calls it, and a user may implement it';
const IN_STEPS = 'machines call it in their steps, which are pure';
const OF_ERRORS = 'the construction of an error must not throw';

/** The parameters that are not checked, by function, class or `Class.method`, each with the reason. */
const UNCHECKED: Readonly<Record<string, string>> = {
  chartOf: NO_OPTIONS,
  createSkewedClock: NO_OPTIONS,
  EntityStore: CALLED_BY_SYNOD,
  EntityTable: CALLED_BY_SYNOD,
  Lab: CALLED_BY_SYNOD,
  Payloads: CALLED_BY_SYNOD,
  QueryClient: CALLED_BY_SYNOD,
  'StorageTable.read': NO_OPTIONS,
  Implementation$testgen_play: CALLED_BY_SYNOD,
  Storyteller: NO_OPTIONS,
  hashRing: IN_STEPS,
  peerAddresses: IN_STEPS,
  RpcError: OF_ERRORS,
  SynodError: OF_ERRORS,
};

/** The functions that set up a node or a server, or a part of one. */
const NODES = [
  'System.spawn',
  'KvServer.rotate',
  'attachInspector',
  'chandyLamport',
  'coordinate',
  'createBroadcastTransport',
  'createKvNode',
  'createKvServer',
  'createLmdbStorage',
  'createNatsTransport',
  'createPostgresTransport',
  'createShardedKvNode',
  'createSystem',
  'createWebSocketTransport$runtime',
  'createWebSocketTransport$runtime_browser',
  'disciplinedClock',
  'entities',
  'postgresDecisions',
  'postgresStore',
  'replicate',
  'replicatedStore',
  'serve$rpc',
  'serve$rpc_browser',
  'serveApp',
  'serveEntities',
  'startInspector',
  'swim',
  'synod',
];

const machine = createMachine({});
const log = false;
const systems: System[] = [];
const cleanUps: (() => unknown)[] = [];

/** An instance of each class or interface whose methods take options. */
let instances: Readonly<Record<string, object>>;
/** The arguments that a function needs before it checks its options. The options are added to the last one. */
let required: Readonly<Record<string, readonly unknown[]>>;

async function startSystem(): Promise<System> {
  const system = await createSystem({ node: 'a', log, snapshots: chandyLamport(), storage: createMemoryStorage() });
  systems.push(system);
  return system;
}

beforeAll(async () => {
  const system = await startSystem();
  const node = await createKvNode({ system, peers: [] });
  const kinds = await entities({ system, name: 'orders', machine });
  const inspector = await startInspector({ port: 0 });
  cleanUps.push(() => inspector.stop());
  const coordination = await coordinate({ system, peers: [] });
  const transport = createMemoryNetwork().transport();
  const member = await createSystem({ node: 'a', log, transport, cluster: 'demo', membership: swim({ seeds: ['a'] }) });
  systems.push(member);
  instances = {
    Replicated: await replicate({ system, peers: [], stateMachine: { initial: 0, apply: () => [0, 0] } }),
    Coordination: coordination,
    Singleton: await coordination.singleton('one', machine),
    ClusterHandle: member.cluster,
    System: system,
    RemoteActor: system.at('a').actor('absent'),
    Entities: kinds,
    EntitiesApi: kinds,
    StoredMachine: storedMachine({ machine, load: () => undefined, save: () => true }),
    LiveEntities: createEntityClient('/api'),
    KeptMessages: kinds.keptMessages,
    SqlSender: sqlSender({ name: 'orders', machine, version: 1 }),
    Entity: kinds.get('1'),
    EntityApi: kinds.get('1'),
    ReplicatedEntityStore: replicatedStore({ peers: [] }),
    KvApi: node,
    KvNode: node,
    ShardedKvNode: await createShardedKvNode({ system: await startSystem(), peers: [], shards: 2 }),
    KvServer: createKvServer({ node }),
    KvClient: createKvClient({ endpoints: ['http://127.0.0.1'], fetch: () => new Promise(() => {}) }),
    Transactions: await transactions({ system }),
    InspectorServer: inspector,
    ModelBrowser: new ModelBrowser(specification.models[0]?.configure(2) as never, specification.roles),
  };
  required = {
    createSystem: [{ node: 'a', log }],
    createTestCluster: [{ nodes: ['a'] }],
    serveEntities: [kinds, {}],
    createPayloads: [machine, {}],
    checkUpgrade: [machine, machine, {}],
    checkMachine: [machine, {}],
    searchMachine: [machine, {}],
    checkFinding: [machine, 'unreached:a', {}],
    checkRun: [machine, { steps: [] }, {}],
    'Coordination.singleton': ['two', machine, {}],
    'Entity.send': [{ type: 'GO' }, {}],
    'KvApi.cas': ['key', 0, 'value', {}],
    'KvClient.cas': ['key', 0, 'value', {}],
  };
});

afterAll(async () => {
  vi.unstubAllGlobals();
  for (const system of systems) await system.shutdown();
  for (const cleanUp of cleanUps) await cleanUp();
});

async function functionOf({ owner, method, path }: OptionsParameter): Promise<(...args: unknown[]) => unknown> {
  const instance = instances[owner];
  if (instance && method && method !== 'constructor') return Reflect.get(instance, method).bind(instance);
  if (!path || (method && method !== 'constructor')) throw new Error(`Add an instance of ${owner} to this test.`);
  const exported = (await import(path))[owner.replace(/\$.*/, '')];
  return method ? (...args) => new exported(...args) : exported;
}

/** Calls a function with a mistake in its options, and returns the error. `createSynodInspector` only prints it. */
async function refusalOf(parameter: OptionsParameter, mistake: (valid: object) => unknown): Promise<string> {
  const { name, index } = parameter;
  const call = await functionOf(parameter);
  const args = Array.from({ length: index + 1 }, (_, at): unknown => required[name]?.[at] ?? {});
  args[index] = mistake(args[index] as object);
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  try {
    const result = Object(call(...args));
    if (name === 'createSynodInspector') return String(warn.mock.lastCall).replace(/.* records nothing: /, '');
    await (result.next && !result.subscribe ? result.next() : result);
    return 'no error';
  } catch (error) {
    // The errors of a page's client have the fields of a `SynodError`, but not its class.
    const { code, message, definite } = Object(error);
    return definite === undefined ? describeError(error) : `${code}: ${message}`;
  }
}

const all = optionsParameters();
const isIn = (names: readonly string[], { name, owner }: OptionsParameter) =>
  names.includes(name) || names.includes(owner);
const checked = all.filter((each) => !isIn(Object.keys(UNCHECKED), each));

describe(`${checked.length} of the ${all.length} parameters of options in the API report`, () => {
  it.each(checked.map((each, at) => ({ ...each, key: `unheardOf${at}` })))(
    '$name refuses an unknown key in parameter $index',
    async ({ key, ...parameter }) =>
      expect(await refusalOf(parameter, (valid) => ({ ...valid, [key]: 1 }))).toMatch(
        new RegExp(`^OPTION_UNKNOWN: .*"${key}"`),
      ),
  );

  it.each(checked)('$name refuses a text as parameter $index', async (parameter) =>
    expect(await refusalOf(parameter, () => 'key')).toMatch(/^[A-Z]+_[A-Z_]+: /),
  );

  it.each(checked.filter((each) => isIn(NODES, each)))('$name says where a credential belongs', async (parameter) => {
    const refusal = await refusalOf(parameter, (valid) => ({ ...valid, clusterKey: 'the value' }));
    expect(refusal).toMatch(/^OPTION_UNKNOWN: .*"clusterKey" belongs to trust/);
    expect(refusal).not.toContain('the value');
  });

  it('include each name that this test lists', () => {
    const listed = [...Object.keys(UNCHECKED), ...NODES];
    expect(listed.filter((name) => !all.some((each) => isIn([name], each)))).toEqual([]);
  });
});
