import { type Address, defineProtocol, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import * as messages from '../messages.ts';
import { shardServerStory } from '../story.ts';

export interface ServedShard extends messages.ShardGrant {
  readonly phase: 'loading' | 'idle' | 'committing' | 'stopped';
  readonly isDraining: boolean;
  /** The entity as it was loaded, with the steps acknowledged since. */
  readonly entity: messages.AbstractEntity;
}

interface WorkloadInput {
  readonly store: Address;
  readonly instance: Address;
  /** The time between two steps of an entity, and between retries. */
  readonly stepMs: number;
}

export interface WorkloadContext extends WorkloadInput {
  /** Stopped shards stay in the list, so that properties can see what was acknowledged. */
  readonly served: readonly ServedShard[];
}

const { types, guard, act, delay } = rulesFor<{
  context: WorkloadContext;
  event:
    | Received<messages.ShardCommand | messages.StoredMessage>
    | { readonly type: 'server.step'; readonly at: number };
  input: WorkloadInput;
  message: messages.WorkloadRequest | messages.DrainedMessage;
  emitted: never;
}>();

export const stepCountForToken = (entity: messages.AbstractEntity | undefined, token: number): number =>
  entity?.steps[token] ?? 0;

const afterStep = ({ entity, token }: ServedShard): messages.AbstractEntity => ({
  revision: entity.revision + 1,
  steps: { ...entity.steps, [token]: stepCountForToken(entity, token) + 1 },
});

function requestFor({ store }: WorkloadContext, served: ServedShard) {
  const { shard, token, phase } = served;
  const message: messages.WorkloadRequest =
    phase === 'loading' ? { type: 'Load', shard, token } : { type: 'Commit', shard, token, entity: afterStep(served) };
  return { to: store, message };
}

const changeShards = (
  { served }: WorkloadContext,
  grants: readonly messages.ShardGrant[],
  change: (served: ServedShard) => Partial<ServedShard>,
) => ({
  served: served.map((each) =>
    grants.some(({ shard, token }) => shard === each.shard && token === each.token)
      ? { ...each, ...change(each) }
      : each,
  ),
});

function afterAnswer(served: ServedShard, { entity, token, isFenced }: messages.StoredMessage): Partial<ServedShard> {
  if (isFenced) return { phase: 'stopped' };
  if (served.phase === 'loading') return { phase: 'idle', entity };
  const isCommitted =
    served.phase === 'committing' && stepCountForToken(entity, token) > stepCountForToken(served.entity, token);
  return isCommitted ? { phase: 'idle', entity: afterStep(served) } : {};
}

const isDrained = ({ isDraining, phase }: ServedShard) => isDraining && phase !== 'committing';

const machine = setup({
  types,
  delays: { stepInterval: delay(({ stepMs }) => stepMs) },
  guards: { hasDrained: guard(({ served }) => served.some(isDrained)) },
  actions: {
    scan: act('Acquire', (server, { grants }) => {
      const entity = { revision: 0, steps: {} };
      const added = grants.map((grant): ServedShard => ({ ...grant, phase: 'loading', isDraining: false, entity }));
      const others = server.served.filter(({ shard }) => !grants.some((grant) => grant.shard === shard));
      return { change: { served: [...others, ...added] }, send: added.map((each) => requestFor(server, each)) };
    }),
    commitSteps: act((server) => {
      const idle = server.served.filter(({ phase }) => phase === 'idle');
      const change = changeShards(server, idle, () => ({ phase: 'committing' }));
      return idle.length > 0 ? { change, send: idle.map((each) => requestFor(server, each)) } : {};
    }),
    retry: act((server) => ({
      send: server.served
        .filter(({ phase }) => phase === 'loading' || phase === 'committing')
        .map((each) => requestFor(server, each)),
    })),
    noteStored: act('Stored', (server, answer) => ({
      change: changeShards(server, [answer], (each) => afterAnswer(each, answer)),
    })),
    startDraining: act('Drain', (server, { grants }) => ({
      change: changeShards(server, grants, () => ({ isDraining: true })),
    })),
    reportDrained: act((server) => {
      const grants = server.served.filter(isDrained).map(({ shard, token }) => ({ shard, token }));
      return {
        change: changeShards(server, grants, () => ({ phase: 'stopped', isDraining: false })),
        send: { to: server.instance, message: { type: 'Drained', grants } },
      };
    }),
    stop: act('Lose', (server, { grants }) => ({ change: changeShards(server, grants, () => ({ phase: 'stopped' })) })),
  },
}).createMachine({
  id: 'shardServer',
  context: ({ input: { store, instance, stepMs } }) => ({ store, instance, stepMs, served: [] }),
  initial: 'running',
  states: {
    running: {
      always: { guard: 'hasDrained', actions: 'reportDrained' },
      after: { stepInterval: { target: 'running', reenter: true, actions: ['retry', 'commitSteps'] } },
      on: {
        Acquire: { actions: 'scan' },
        Drain: { actions: 'startDraining' },
        Lose: { actions: 'stop' },
        Stored: { actions: 'noteStored' },
        'server.step': { actions: 'commitSteps' },
      },
    },
  },
});

/** The workload of models and simulations. It loads one entity for each shard, commits steps, and acknowledges them. */
export const shardServer = defineProtocol({
  name: 'shard-server',
  channels: 'lossy',
  machine,
  messages: { Acquire: messages.acquire, Drain: messages.drain, Lose: messages.lose, Stored: messages.stored },
  view: { story: shardServerStory },
});
