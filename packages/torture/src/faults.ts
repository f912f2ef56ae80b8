import { describeLinkFault, type LinkFault } from '@synod/protocol/internal/host';
import { usageError } from '@synod/terminal/options';
import type { MemberChangeKind } from './changes.ts';
import type { SeededRandom } from './draw.ts';
import type { FaultTarget } from './target.ts';

/** One fault, with all its random choices made. */
export interface FaultAction<TTarget = FaultTarget> {
  /** A description such as `kill n1, n3`. The same seed gives the same text. */
  readonly what: string;
  begin(target: TTarget): Promise<void>;
  /** Missing if the fault is over when `begin` resolves. */
  end?(target: TTarget): Promise<void>;
  /** The members after the fault, if it changes them. */
  readonly nodes?: readonly string[];
}

/** A kind of fault. Faults of the same kind never overlap; those of different kinds can. */
export interface FaultKind<TTarget = FaultTarget> {
  readonly about: string;
  /** `founders`: how many nodes there were at first. */
  draw(draw: SeededRandom, nodes: readonly string[], founders: number, shards: number): FaultAction<TTarget>;
}

/** The largest number of nodes that can fail while a majority remains. */
const minority = (nodes: readonly string[]): number => Math.max(1, Math.ceil(nodes.length / 2) - 1);

export type BasicFaultTarget = Pick<
  FaultTarget,
  'kill' | 'restart' | 'pause' | 'resume' | 'partition' | 'heal' | 'disturb'
>;

/** The faults of processes and the network, which apply to any cluster. */
export const BASIC_FAULTS: Readonly<Record<string, FaultKind<BasicFaultTarget>>> = {
  kill: {
    about: 'kills one, some or all nodes like kill -9, and restarts them',
    draw(draw, nodes) {
      const killed = draw.some(nodes, 1, draw.one([1, minority(nodes), nodes.length]));
      return { what: `kill ${killed.join(', ')}`, begin: (to) => to.kill(killed), end: (to) => to.restart() };
    },
  },
  pause: {
    about: 'pauses nodes with SIGSTOP, and resumes them with SIGCONT',
    draw(draw, nodes) {
      const paused = draw.some(nodes, 1, draw.one([1, minority(nodes), nodes.length]));
      return { what: `pause ${paused.join(', ')}`, begin: (to) => to.pause(paused), end: (to) => to.resume() };
    },
  },
  partition: {
    about: 'separates some nodes from the others',
    draw(draw, nodes) {
      const apart = draw.some(nodes, 1, minority(nodes));
      const rest = nodes.filter((node) => !apart.includes(node));
      const what = `partition ${apart.join(', ')} | ${rest.join(', ')}`;
      return { what, begin: (to) => to.partition(apart), end: (to) => to.heal() };
    },
  },
  'one-way': {
    about: 'drops all messages from some nodes to the others, but not those in the other direction',
    draw(draw, nodes) {
      const from = draw.some(nodes, 1, nodes.length - 1);
      return onLinks({ kind: 'drop', from, to: nodes.filter((node) => !from.includes(node)), chance: 1 });
    },
  },
  drop: {
    about: 'links lose 5 to 50 % of their messages',
    draw: (draw, nodes) => onLinks({ kind: 'drop', from: draw.some(nodes), chance: draw.whole(5, 50) / 100 }),
  },
  delay: {
    about: 'links are up to 500 ms slow',
    draw: (draw, nodes) =>
      onLinks({ kind: 'delay', from: draw.some(nodes), addMs: [draw.whole(0, 50), draw.whole(50, 500)] }),
  },
  duplicate: {
    about: 'links deliver 10 to 100 % of their messages twice',
    draw: (draw, nodes) => onLinks({ kind: 'duplicate', from: draw.some(nodes), chance: draw.whole(10, 100) / 100 }),
  },
  reorder: {
    about: 'messages on links overtake each other',
    draw(draw, nodes) {
      const chance = draw.whole(10, 100) / 100;
      const withinMs = draw.whole(10, 200);
      return onLinks({ kind: 'reorder', from: draw.some(nodes), chance, withinMs });
    },
  },
};

/** All kinds of faults by the names that `--faults` takes. Name a new kind in kv-operations.md too. */
export const FAULTS: Readonly<Record<string, FaultKind>> = {
  ...BASIC_FAULTS,
  skew: {
    about: 'clocks jump ahead by up to 5 s, and run at 0.3 to 3 times the true speed',
    draw(draw, nodes) {
      const skewed = draw.some(nodes);
      const rate = draw.one([0.3, 0.6, 0.9, 1.1, 1.6, 3]);
      const jumpMs = draw.whole(0, 5_000);
      const what = `skew ${skewed.join(', ')} to ${rate} times the true speed, ${jumpMs} ms ahead`;
      return { what, begin: (to) => to.skew(skewed, rate, jumpMs), end: (to) => to.skew(skewed, 1) };
    },
  },
  'slow-disk': {
    about: 'a sync to disk takes up to 300 ms longer',
    draw(draw, nodes) {
      const slow = draw.some(nodes);
      const syncMs = [draw.whole(0, 50), draw.whole(50, 300)] as const;
      const what = `slow disk of ${slow.join(', ')}, a sync takes ${syncMs.join(' to ')} ms longer`;
      return { what, begin: (to) => to.spoil(slow, { syncMs }), end: (to) => to.spoil(slow, { syncMs: undefined }) };
    },
  },
  'full-disk': {
    about: 'disks are full',
    draw(draw, nodes) {
      const full = draw.some(nodes, 1, draw.one([1, minority(nodes), nodes.length]));
      const what = `full disk of ${full.join(', ')}`;
      return { what, begin: (to) => to.spoil(full, { isFull: true }), end: (to) => to.spoil(full, { isFull: false }) };
    },
  },
  'replace-disk': {
    about: 'kills a node, deletes its data, and restarts it',
    draw(draw, nodes) {
      const node = draw.one(nodes);
      return { what: `replace the disk of ${node}`, begin: (to) => to.loseDisk(node), end: (to) => to.restart() };
    },
  },
  members: {
    about: 'adds a node, removes one, or replaces one',
    draw(draw, nodes, founders) {
      const change = draw.one<MemberChangeKind>(nodes.length > founders ? ['remove', 'replace'] : ['add', 'replace']);
      const node = change === 'add' ? draw.one(unused(nodes)) : draw.one(nodes);
      const others = nodes.filter((name) => name !== node);
      return {
        what: `${change} ${node}`,
        begin: (to) => to.changeMember(change, node),
        nodes: change === 'remove' ? others : [...others, node].sort(),
      };
    },
  },
  restore: {
    about: 'takes a backup, which must make a correct new cluster at the end',
    draw: () => ({ what: 'take a backup', begin: (to) => to.backUp() }),
  },
};

/** Extra faults for a sharded store. They are separate so that they do not change a seed's schedule for one shard. */
export const SHARD_FAULTS: Readonly<Record<string, FaultKind>> = {
  move: {
    about: 'moves a replica of a shard to another node',
    draw(draw, _names, _founders, shards) {
      const shard = draw.whole(0, shards - 1);
      const chance = draw.between(0, 1);
      return { what: `move shard ${shard}`, begin: (to) => to.move(shard, chance) };
    },
  },
  upgrade: {
    about: 'restarts all nodes gracefully, one after the other, as a rolling upgrade does',
    draw(draw, nodes) {
      const order = draw.shuffled(nodes);
      return { what: `upgrade ${order.join(', ')}`, begin: (to) => to.upgrade(order) };
    },
  },
};

/** Replicas per shard. A shard can move only if there are more nodes than this. */
const REPLICAS = 3;

/**
 * Parses `--faults` for a cluster. `all` includes the `upgrade` fault only for a sharded store.
 * @throws SynodError `USAGE`.
 */
export function faultKindsFor(text: string, nodes: number, shards: number): readonly string[] {
  if (text === 'all' && shards === 1) return parseFaultKinds(text);
  const kinds = parseFaultKinds(text, Object.keys({ ...FAULTS, ...SHARD_FAULTS }));
  if (!kinds.includes('move') || (shards > 1 && nodes > REPLICAS)) return kinds;
  if (text === 'all') return kinds.filter((kind) => kind !== 'move');
  throw usageError(
    `The fault "move" needs a node that lacks a shard; give --shards 2 and --nodes ${REPLICAS + 1}, or more.`,
  );
}

/** Candidate names for an added node: a fresh name, and a name that a removed node may have used. */
function unused(nodes: readonly string[]): readonly string[] {
  const names = Array.from({ length: nodes.length + 2 }, (_, at) => `n${at + 1}`).filter(
    (name) => !nodes.includes(name),
  );
  return [names[0] as string, names.at(-1) as string];
}

function onLinks(fault: LinkFault): FaultAction<BasicFaultTarget> {
  const nothing: LinkFault = fault.kind === 'delay' ? { ...fault, addMs: [0, 0] } : { ...fault, chance: 0 };
  return { what: describeLinkFault(fault), begin: (to) => to.disturb(fault), end: (to) => to.disturb(nothing) };
}

/**
 * Parses `--faults`: names separated by commas, `all` or `none`.
 * @throws SynodError `USAGE` for an unknown name.
 */
export function parseFaultKinds(text: string, known: readonly string[] = Object.keys(FAULTS)): readonly string[] {
  if (text === 'all') return known;
  if (text === 'none') return [];
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return known.filter((name) => names.includes(name));
  throw usageError(`Unknown fault "${unknown.slice(0, 50)}"; use all, none, or names from ${known.join(', ')}.`);
}
