import { type Address, address, inRole, type NodeView, nodeOf, type Property, upTo } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import { ENTITY_CLIENTS } from './clients.ts';
import { awaitsStore, type ModelOwnerContext } from './context.ts';
import {
  activationSafety,
  allAnswered,
  answeredCount,
  completeUndo,
  observedCalls,
  resultMoves,
  sqlProperties,
  storeOf,
} from './properties.ts';
import { awaitsSql } from './sql-driver.ts';
import { NO_ROW, ROW_STORE } from './store.ts';

interface Scenario {
  /** The operations in the order in which they begin. They go to the owners in turn. */
  readonly calls: readonly string[];
  /** The steps that timers may cause on the first owner, each once, at any time while it serves. */
  readonly timers?: readonly string[];
  /** How many calls may be open at once. */
  readonly clients?: number;
  /** Whether faults and further calls begin only once the first call has started the machine. */
  readonly isWarm?: boolean;
  /** Whether they begin only once the first call is answered. */
  readonly isAnswered?: boolean;
  /** The faults that may occur. Default: those that keep the token. */
  readonly kinds?: readonly string[];
  /** The number of faults of all kinds in a run. */
  readonly faults: number;
  readonly isDiskFull?: boolean;
  readonly isMislabelled?: boolean;
  readonly properties?: readonly Property[];
}

const FAILURES = ['store.refuse', 'store.lose', 'clients.lose', 'owner.timeout', 'owner.close', 'owner.drain'];

/** A request that may come `always` is exempt from fairness, so no answer can depend on a fault. */
function faultsOf(type: string, owners: readonly Address[]): ExternalRequest[] {
  const events = FAILURES.includes(type) ? [{ type }] : owners.map((next) => ({ type, node: nodeOf(next) }));
  const actors: Address[] = [...owners, ROW_STORE, ENTITY_CLIENTS];
  return actors
    .filter((to) => to.split('@')[0] === type.split('.')[0])
    .flatMap((to) => events.map((event) => ({ to, event, times: 'always' })));
}

/** Whether a fault or a timer would change anything now. */
function canStrike({ to, event }: ExternalRequest, nodes: readonly NodeView[], network: NetworkView): boolean {
  const { role, context } = nodes.find(({ actor }) => actor === to) as NodeView<ModelOwnerContext>;
  if (role !== 'owner') return network.inFlight.some((each) => each.to === to);
  if ('name' in event) return context.published !== null;
  if (event.type === 'sql.throw') return context.sql === 'running';
  if ('node' in event) return context.token > 0;
  return event.type === 'owner.timeout' ? awaitsStore(context) : context.awaits !== null;
}

const faultsSoFar = (nodes: readonly NodeView[]) =>
  nodes.reduce((sum, { context }) => sum + (context as { faults: number }).faults, 0);

const isStarting = (nodes: readonly NodeView[]) =>
  faultsSoFar(nodes) === 0 && !inRole<ModelOwnerContext>(nodes, 'owner').some(({ context }) => context.isRunning);

/** A scan finds only an unfinished promise, and only in the shards of its owner. */
function isFoundByScan(owner: Address, nodes: readonly NodeView[]): boolean {
  const { context } = nodes.find(({ actor }) => actor === owner) as NodeView<ModelOwnerContext>;
  return context.token === storeOf(nodes).token && awaitsSql(storeOf(nodes).row);
}

const scenario =
  ({
    calls,
    timers = [],
    clients = 1,
    kinds = FAILURES,
    faults,
    isDiskFull = false,
    ...rest
  }: Scenario): Model['configure'] =>
  (count) => {
    const owners = upTo(count).map((number) => address('owner', `n${number}`));
    const row = rest.isMislabelled ? { ...NO_ROW, revision: 1, isMislabelled: true } : NO_ROW;
    const events = calls.map((id, at) => ({ type: 'clients.call', id, owner: owners[at % count] }));
    const hasSql = calls.includes('sql');
    const inputOf = (at: number) => ({ token: at === 0 ? 1 : 0, isDiskFull, scans: hasSql });
    return {
      members: [
        ...owners.map((each, at) => ({ address: each, role: 'owner', input: inputOf(at) })),
        { address: ROW_STORE, role: 'store', input: { row } },
        { address: ENTITY_CLIENTS, role: 'clients', input: { owners } },
      ],
      requests: [
        ...events.map((event): ExternalRequest => ({ to: ENTITY_CLIENTS, event })),
        ...timers.map((name) => ({ to: owners[0] as Address, event: { type: 'machine.timer', name } })),
        ...(hasSql ? owners : []).map((to): ExternalRequest => ({ to, event: { type: 'sql.throw' }, times: 'always' })),
        ...kinds.flatMap((type) => faultsOf(type, owners)),
      ],
      requestMayCome(request, nodes, network) {
        const isEarly = rest.isAnswered ? answeredCount(nodes) === 0 : rest.isWarm && isStarting(nodes);
        if (isEarly) return observedCalls(nodes).length === 0 && request.event === events[0];
        if ('name' in request.event || request.event.type === 'sql.throw') return canStrike(request, nodes, network);
        if (!('id' in request.event)) return faultsSoFar(nodes) < faults && canStrike(request, nodes, network);
        const begun = observedCalls(nodes).length;
        return request.event.id === calls[begun] && begun - answeredCount(nodes) < clients;
      },
      timerMayFire: ({ actor, id }, nodes) => id !== 'scan.due' || isFoundByScan(actor, nodes),
      stale: ({ role, context }, message) =>
        role === 'owner' && 'call' in message && Number(message.call) < (context as ModelOwnerContext).call,
      properties: [...activationSafety, ...(rest.properties ?? []), allAnswered(calls.length)],
    };
  };

const oneOwner = { default: 1, min: 1, max: 2 };
const twoOwners = { default: 2, min: 2, max: 2 };

export const models: readonly Model[] = [
  {
    name: 'undo',
    about: 'An action throws. Commits may be lost or late. After a crash, either owner gets the next token.',
    nodes: twoOwners,
    configure: scenario({ calls: ['throw'], kinds: ['store.lose', 'owner.timeout', 'owner.crash'], faults: 2 }),
    expected: [{ nodes: 2, distinct: 10_082, depth: 43 }],
  },
  {
    name: 'hand-over',
    about: 'An action throws, and the shard may move to the other owner and back before a read.',
    nodes: twoOwners,
    configure: scenario({ calls: ['throw', 'read'], kinds: ['owner.lapse'], faults: 2 }),
    expected: [{ nodes: 2, distinct: 11_132, depth: 52 }],
  },
  {
    name: 'refusal',
    about: 'A guard accepts the first try of a request, and refuses later ones.',
    nodes: twoOwners,
    configure: scenario({ calls: ['expire'], kinds: [...FAILURES, 'owner.lapse', 'owner.crash'], faults: 2 }),
    expected: [{ nodes: 2, distinct: 5_986, depth: 27 }],
  },
  {
    name: 'deposed',
    about: 'An owner may lose its token without noticing, so that two owners serve at once.',
    nodes: twoOwners,
    configure: scenario({ calls: ['add', 'park', 'read'], clients: 2, kinds: ['owner.depose'], faults: 1 }),
    expected: [{ nodes: 2, distinct: 7_848, depth: 39 }],
  },
  {
    name: 'shared-load',
    about: 'The requests of two clients may wait for one load, and an action of one step throws.',
    nodes: oneOwner,
    configure: scenario({ calls: ['add', 'throw'], clients: 2, faults: 1, properties: [completeUndo] }),
    expected: [{ nodes: 1, distinct: 2_582, depth: 33 }],
  },
  {
    name: 'shared-commit',
    about: 'The steps of two clients may share a commit, and an action of one step throws.',
    nodes: oneOwner,
    configure: scenario({
      calls: ['first', 'add', 'throw'],
      clients: 3,
      isWarm: true,
      faults: 1,
      properties: [completeUndo],
    }),
    expected: [{ nodes: 1, distinct: 19_533, depth: 39 }],
  },
  {
    name: 'timer',
    about: 'A timer whose action throws may fire during a commit or a comparison.',
    nodes: oneOwner,
    configure: scenario({ calls: ['add', 'read'], timers: ['throw'], faults: 1, properties: [completeUndo] }),
    expected: [{ nodes: 1, distinct: 2_531, depth: 30 }],
  },
  {
    name: 'deposed-timer',
    about: "A deposed owner commits a timer's step during a comparison, at a revision that the other owner has used.",
    nodes: twoOwners,
    configure: scenario({ calls: ['add', 'park', 'read'], timers: ['tick'], kinds: ['owner.depose'], faults: 1 }),
    expected: [{ nodes: 2, distinct: 2_337, depth: 42 }],
  },
  {
    name: 'parked',
    about: 'An entity with a mislabelled row takes further steps, is parked, refuses an event, and is deleted.',
    nodes: oneOwner,
    configure: scenario({ calls: ['chain', 'park', 'add', 'delete'], isMislabelled: true, faults: 1 }),
    expected: [{ nodes: 1, distinct: 799, depth: 42 }],
  },
  {
    name: 'full-disk',
    about: 'On a full disk, the owner repeats no undo, and a deletion may race with one.',
    nodes: oneOwner,
    configure: scenario({ calls: ['throw', 'delete'], clients: 2, isDiskFull: true, faults: 1 }),
    expected: [{ nodes: 1, distinct: 1_828, depth: 29 }],
  },
  {
    name: 'deletion',
    about: 'On a full disk, a deletion that skips the fence may fail too.',
    nodes: oneOwner,
    configure: scenario({ calls: ['add', 'delete'], isDiskFull: true, faults: 2 }),
    expected: [{ nodes: 1, distinct: 2_241, depth: 36 }],
  },
  {
    name: 'deposed-read',
    about: 'An owner loads the row for a read after its token has changed.',
    nodes: oneOwner,
    configure: scenario({ calls: ['read', 'add'], clients: 2, kinds: ['owner.depose'], faults: 1 }),
    expected: [{ nodes: 1, distinct: 637, depth: 23 }],
  },
  {
    name: 'deposed-undo',
    about: 'A deposed owner gets a repeated request whose step the current owner is undoing.',
    nodes: twoOwners,
    configure: scenario({ calls: ['throw'], kinds: ['owner.depose', 'owner.timeout'], faults: 2 }),
    expected: [{ nodes: 2, distinct: 14_606, depth: 55 }],
  },
  {
    name: 'deposed-refusal',
    about: 'A deposed owner gets a request whose commit by the current owner is in flight.',
    nodes: twoOwners,
    configure: scenario({ calls: ['read', 'expire'], kinds: ['owner.depose', 'owner.timeout'], faults: 2 }),
    expected: [{ nodes: 2, distinct: 3_978, depth: 31 }],
  },
  {
    name: 'sql',
    about: 'The commit of `fromSql` and its competing write may fail or be late. An event may abort the call.',
    nodes: oneOwner,
    configure: scenario({
      calls: ['sql', 'abort'],
      isAnswered: true,
      kinds: ['store.refuse', 'owner.timeout'],
      faults: 2,
      properties: sqlProperties,
    }),
    expected: [{ nodes: 1, distinct: 23_671, depth: 40 }],
  },
  {
    name: 'sql-new-owner',
    about: 'The owner may crash or be replaced during a call of `fromSql`, while a commit is on its way.',
    nodes: twoOwners,
    configure: scenario({
      calls: ['sql', 'abort'],
      kinds: ['owner.timeout', 'owner.close', 'owner.crash', 'owner.depose'],
      faults: 1,
      properties: [...sqlProperties, resultMoves],
    }),
    expected: [{ nodes: 2, distinct: 12_916, depth: 39 }],
  },
];
