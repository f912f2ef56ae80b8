import { swim } from '@synod/machines/swim';
import { type Envelope, nodeOf } from '@synod/protocol';
import { Subject } from 'rxjs';
import { type ClusterSystemOptions, createMemoryNetwork, createVirtualClock } from '../../src/index.ts';
import { type Node, startNode } from './support.ts';

interface NetworkOptions extends Partial<ClusterSystemOptions> {
  /** Makes large and long runs affordable: no trace, no wire format. Messages then take 150 ms. */
  readonly isLight?: boolean;
}

/** Members over the memory network, in virtual time; their network can be partitioned. */
export function network({ isLight = false, ...options }: NetworkOptions = {}) {
  const clock = createVirtualClock();
  const sent$ = new Subject<Envelope>();
  let isCut = (_from: string, _to: string) => false;
  const memory = createMemoryNetwork({
    serialise: !isLight,
    route: (envelope: Envelope, deliver) => {
      sent$.next(envelope);
      if (isCut(nodeOf(envelope.from), nodeOf(envelope.to))) return;
      if (isLight) clock.setTimer(deliver, 150);
      else queueMicrotask(deliver);
    },
  });
  const start = (node: string, more: Partial<ClusterSystemOptions> = {}): Promise<Node> => {
    const own = { node, clock, seed: 1, transport: memory.transport(), membership: swim({ seeds: ['n1', 'n2'] }) };
    return startNode({ ...own, ...options, ...more }, !isLight);
  };
  const cut = (links: typeof isCut) => {
    isCut = links;
  };
  const part = (side: readonly string[]) => cut((a, b) => side.includes(a) !== side.includes(b));
  return { clock, memory, sent$, start, cut, part, heal: () => part([]) };
}

export const names = (node: Node) => node.system.cluster.members.map((member) => member.node);
export const all = (count: number) => Array.from({ length: count }, (_, index) => `n${index + 1}`);

/** Starts members one after another, and waits until they know each other. */
export async function cluster(count: number, options: NetworkOptions = {}) {
  const net = network(options);
  const nodes: Node[] = [];
  for (const name of all(count)) {
    nodes.push(await net.start(name));
    await net.clock.advance(nodes.length <= 5 ? 1_000 : 100);
  }
  do await net.clock.advance(10_000);
  while (nodes.some((node) => names(node).length < count));
  const [n1, n2, n3] = nodes as [Node, Node, Node];
  return { ...net, nodes, n1, n2, n3 };
}
