import { inRole, type NodeView, type Property } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { EntityClientsContext, ObservedCall } from './clients.ts';
import type { ModelOwnerContext } from './context.ts';
import { awaitsSql, sqlOutcomeIn } from './sql-driver.ts';
import type { RowStoreContext } from './store.ts';

type Nodes = readonly NodeView[];

const source = 'the guarantees of entities';

export const observedCalls = (nodes: Nodes) => inRole<EntityClientsContext>(nodes, 'clients')[0]?.context.calls ?? [];
export const answeredCount = (nodes: Nodes) => observedCalls(nodes).filter(({ outcome }) => outcome !== 'open').length;
export const storeOf = (nodes: Nodes) => inRole<RowStoreContext>(nodes, 'store')[0]?.context as RowStoreContext;
const storedSteps = (nodes: Nodes) => storeOf(nodes).row.entity.steps;

/** An invariant that compares each call of this outcome with the steps in the store. */
function forEachCall(outcome: string, holds: (call: ObservedCall, stored: readonly string[]) => boolean) {
  const offender = (nodes: Nodes) =>
    observedCalls(nodes).find((call) => call.outcome === outcome && !holds(call, storedSteps(nodes)));
  const evidence = (nodes: Nodes) => {
    const call = offender(nodes);
    return (
      call && `The call "${call.id}" is ${outcome} and saw (${call.steps}); the store has (${storedSteps(nodes)}).`
    );
  };
  return { source, kind: 'always', holds: (nodes: Nodes) => !offender(nodes), evidence } as const;
}

export const activationSafety: readonly Property[] = [
  {
    name: 'Exactly Once',
    about: 'The store has each acknowledged step exactly once.',
    ...forEachCall('done', ({ id }, stored) => id === 'read' || stored.filter((step) => step === id).length === 1),
  },
  {
    name: 'Seen Steps Stay',
    about: 'The steps that an answer has shown stay in the store, in the same order.',
    ...forEachCall('done', ({ steps }, stored) => steps.every((step, at) => stored[at] === step)),
  },
  {
    name: 'Clean Refusal',
    about: 'The store never has the step of a refused request.',
    ...forEachCall('refused', ({ id }, stored) => !stored.includes(id)),
  },
  {
    name: 'Fresh Answers',
    about: 'An answer shows each step that any client had seen when the call began.',
    ...forEachCall('done', ({ id, known, steps }) => id === 'delete' || known.every((step) => steps.includes(step))),
  },
];

/** Holds only while the owner keeps its token and the disk has room. */
export const completeUndo: Property = {
  name: 'Complete Undo',
  about: 'An owner never serves a row whose last step has thrown.',
  source,
  kind: 'always',
  holds: (nodes) =>
    inRole<ModelOwnerContext>(nodes, 'owner').every(
      ({ context: { published, copy, undo } }) => !published || copy.entity.revision >= (undo?.revision ?? 0),
    ),
};

export const allAnswered = (count: number): Property => ({
  name: 'All Answered',
  about: 'In the end, each request is acknowledged or refused, and not only told to try again.',
  source,
  kind: 'eventually',
  holds: (nodes) => answeredCount(nodes) === count,
});

const ofStore = (name: string, about: string, holds: (store: RowStoreContext) => boolean): Property => ({
  ...{ name, about, source, kind: 'always' },
  holds: (nodes: Nodes) => holds(storeOf(nodes)),
  evidence: (nodes: Nodes) =>
    `The SQL has committed ${storeOf(nodes).sqlCommits} times, and the store has (${storedSteps(nodes)}).`,
});

const reaches = (name: string, about: string, holds: (nodes: Nodes, network: NetworkView) => boolean): Property => ({
  ...{ name, about, source, kind: 'sometimes' },
  holds,
});

const someOwner = (nodes: Nodes, test: (owner: ModelOwnerContext) => boolean) =>
  inRole<ModelOwnerContext>(nodes, 'owner').some(({ context }) => test(context));

/** Whether the invocation has ended with this step while an earlier commit of its SQL is still on its way. */
const overtakes = (outcome: string) => (nodes: Nodes, network: NetworkView) =>
  sqlOutcomeIn(storeOf(nodes).row) === outcome && network.inFlight.some(({ message }) => 'hasSql' in message);

export const sqlProperties: readonly Property[] = [
  ofStore('SQL At Most Once', 'The SQL of one invocation commits at most once.', ({ sqlCommits }) => sqlCommits <= 1),
  ofStore(
    'Atomic Result',
    'The SQL has committed exactly if the machine has taken its result, or still waits for it and the row holds it.',
    ({ sqlCommits, row }) => sqlCommits > 0 === (awaitsSql(row) ? !!row.hasResult : sqlOutcomeIn(row) === 'result'),
  ),
  ofStore(
    'Clean Failure',
    'If the machine has taken an error of the SQL, that never commits.',
    ({ sqlCommits, row }) => sqlCommits === 0 || !row.entity.steps.includes('failure'),
  ),
  {
    name: 'SQL Ends',
    about: 'In the end, the machine takes the result or the error, or leaves the state.',
    source,
    kind: 'eventually',
    holds: (nodes) => sqlOutcomeIn(storeOf(nodes).row) !== undefined,
  },
  reaches('Unanswered Commit Wins', 'The SQL has committed, and its owner still makes the competing write.', (nodes) =>
    someOwner(nodes, ({ sql }) => sql === 'resolving' && storeOf(nodes).sqlCommits > 0),
  ),
  reaches('Repetition Overtakes', 'A repeated call commits before the first commit arrives.', overtakes('result')),
  reaches('Failure Overtakes', 'The machine takes an error before a commit arrives.', overtakes('failure')),
  reaches('Abort Overtakes', 'The machine leaves the state before a commit arrives.', overtakes('abort')),
];

export const resultMoves = reaches('A Result Moves', 'An owner with a later token loads a stored result.', (nodes) =>
  someOwner(nodes, ({ token, copy }) => token > 1 && !!copy.hasResult),
);
