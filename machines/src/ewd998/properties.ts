import type { NetworkView, NodeView, Property } from '@synod/protocol';
import type { SafraContext } from './machine.ts';

type Nodes = readonly NodeView<SafraContext>[];

const workInFlight = ({ inFlight }: NetworkView) => inFlight.filter(({ message }) => message.type === 'Work').length;
const sumOfCounters = (nodes: Nodes) => nodes.reduce((sum, { context }) => sum + context.counter, 0);
const isDetected = (nodes: Nodes) => nodes.some(({ value }) => value === 'terminated');
const hasTerminated = (nodes: Nodes, network: NetworkView) =>
  nodes.every(({ value }) => value !== 'active') && workInFlight(network) === 0;

export const properties: readonly Property<SafraContext>[] = [
  {
    name: 'Termination Detection',
    about: 'Termination is announced only if all nodes are passive and no work is in flight.',
    source: 'EWD998.tla, TerminationDetection',
    kind: 'always',
    holds: (nodes, network) => !isDetected(nodes) || hasTerminated(nodes, network),
    evidence: (nodes) => {
      const active = nodes.find(({ value }) => value === 'active');
      return `Termination is announced while ${active ? `${active.node} is active` : 'work is in flight'}.`;
    },
  },
  {
    name: 'Liveness',
    about: 'Once all nodes are passive and no work is in flight, the initiator eventually detects it.',
    source: 'EWD998.tla, Liveness',
    kind: 'leadsTo',
    when: hasTerminated,
    holds: isDetected,
    evidence: () => 'The computation has terminated, but the initiator never announces it.',
  },
  {
    name: 'Counting',
    about: 'The counters of all nodes add up to the number of messages of work in flight.',
    source: 'EWD998.tla, P0',
    kind: 'always',
    holds: (nodes, network) => sumOfCounters(nodes) === workInFlight(network),
  },
  {
    name: 'No Deadlock',
    about: 'The ring comes to rest only after termination was detected.',
    source: 'rules 2 and 5',
    kind: 'deadlock',
    holds: isDetected,
  },
];
