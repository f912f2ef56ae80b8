import type { NodeView, Property } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { SafraContext } from '../machine.ts';

type Nodes = readonly NodeView<SafraContext>[];

const workInFlight = ({ inFlight }: NetworkView) => inFlight.filter(({ message }) => message.type === 'Work').length;
const sumOfCounters = (nodes: Nodes) => nodes.reduce((sum, { context }) => sum + context.counter, 0);
const isDetected = (nodes: Nodes) => nodes.some(({ value }) => value === 'terminated');
const hasTerminated = (nodes: Nodes, network: NetworkView) =>
  nodes.every(({ value }) => value !== 'active') && workInFlight(network) === 0;

const nodeFacts = (nodes: Nodes) =>
  nodes.map(({ actor, value, context: { isInitiator, color, counter } }) => ({
    actor,
    label: isInitiator ? '(initiator) is' : 'is',
    value: `${value}, ${color}, counter ${counter}`,
  }));

/** The initiator waits for the node that keeps the token, or else for those that blacken it. */
function waitsForToken(nodes: Nodes) {
  const initiator = nodes.find(({ context }) => context.isInitiator);
  const holders = nodes.filter(({ context }) => context.token !== null);
  const blockers = holders.length > 0 ? holders : nodes.filter(({ context }) => context.color === 'black');
  const reason = holders.length > 0 ? 'the token is stuck there' : 'a probe succeeds only if every node is white';
  return blockers.flatMap((each) =>
    initiator && each !== initiator ? { actor: initiator.actor, on: each.actor, reason } : [],
  );
}

export const properties: readonly Property<SafraContext>[] = [
  {
    name: 'Termination Detection',
    about: 'Termination is announced only if all nodes are passive and no work is in flight.',
    source: 'EWD998.tla, TerminationDetection',
    kind: 'always',
    holds: (nodes, network) => !isDetected(nodes) || hasTerminated(nodes, network),
    evidence: (nodes) => {
      const active = nodes.find(({ value }) => value === 'active');
      return {
        summary: `Termination is announced while ${active ? `${active.node} is active` : 'work is in flight'}.`,
        facts: nodeFacts(nodes),
      };
    },
  },
  {
    name: 'Liveness',
    about: 'Once all nodes are passive and no work is in flight, the initiator eventually detects it.',
    source: 'EWD998.tla, Liveness',
    kind: 'leadsTo',
    when: hasTerminated,
    holds: isDetected,
    evidence: (nodes) => ({
      summary: 'The computation has terminated, but the initiator never announces it.',
      facts: nodeFacts(nodes),
      waits: waitsForToken(nodes),
    }),
  },
  {
    name: 'Counting',
    about: 'The counters of all nodes add up to the number of messages of work in flight.',
    source: 'EWD998.tla, P0',
    kind: 'always',
    holds: (nodes, network) => sumOfCounters(nodes) === workInFlight(network),
    evidence: (nodes, network) =>
      `The counters add up to ${sumOfCounters(nodes)}, but the work in flight to ${workInFlight(network)}.`,
  },
  {
    name: 'No Deadlock',
    about: 'The ring comes to rest only after termination was detected.',
    source: 'rules 2 and 5',
    kind: 'deadlock',
    holds: isDetected,
    evidence: (nodes) => ({
      summary: 'No node can take a step, and termination is not announced.',
      facts: nodeFacts(nodes),
      waits: waitsForToken(nodes),
    }),
  },
];
