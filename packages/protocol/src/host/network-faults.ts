import * as v from 'valibot';

// Faults that a person, a launcher or a test injects into a running network.
// The names are those of the simulator's fault schedules.

/** Limits for untrusted fault descriptions: the number of nodes, and the length of a node name. */
const MAX_NODES = 1_000;
const MAX_NAME = 128;
/** Longest delay, in milliseconds, that a fault may add to a message. */
const MAX_MS = 60_000;

const nodes = v.optional(
  v.pipe(v.array(v.pipe(v.string(), v.maxLength(MAX_NAME))), v.minLength(1), v.maxLength(MAX_NODES), v.readonly()),
);
/** The links that a fault affects: from any node in `from` to any node in `to`. Default of each: all nodes. */
const links = { from: nodes, to: nodes };
const chance = v.pipe(v.number(), v.minValue(0), v.maxValue(1));
const milliseconds = v.pipe(v.number(), v.minValue(0), v.maxValue(MAX_MS));

/** Validates an untrusted fault description: chances from 0 to 1, at most 60,000 ms, at most 1,000 nodes. */
export const linkFaultSchema = v.variant('kind', [
  v.strictObject({ kind: v.literal('drop'), ...links, chance }),
  v.strictObject({
    kind: v.literal('delay'),
    ...links,
    /** Range of the extra latency, drawn uniformly for each message. */
    addMs: v.pipe(
      v.tuple([milliseconds, milliseconds]),
      v.check(([least, most]) => least <= most, 'the smaller one comes first'),
      v.readonly(),
    ),
  }),
  v.strictObject({ kind: v.literal('duplicate'), ...links, chance }),
  v.strictObject({
    kind: v.literal('reorder'),
    ...links,
    chance,
    /** Longest time by which a message may be delivered out of order. */
    withinMs: milliseconds,
  }),
]);

/**
 * A fault on the links from any node in `from` to any node in `to`. Default of each: all nodes.
 * Faults on the same link add up.
 */
export type LinkFault = Readonly<v.InferOutput<typeof linkFaultSchema>>;

/** The faults that are active in a network. */
export interface NetworkFaults {
  /** The groups of a partition; empty while there is none. A node in no group reaches all nodes. */
  readonly groups: readonly (readonly string[])[];
  readonly links: readonly LinkFault[];
}

export const noNetworkFaults: NetworkFaults = { groups: [], links: [] };

const sameNodes = (a: readonly string[] | undefined, b: readonly string[] | undefined): boolean =>
  a === b || (a !== undefined && b !== undefined && [...a].sort().join() === [...b].sort().join());

/** Whether a fault has zero delay or zero chance. Adding such a fault only removes an earlier one. */
export const hasNoEffect = (fault: LinkFault): boolean =>
  fault.kind === 'delay' ? fault.addMs[1] === 0 : fault.chance === 0;

/** Adds `fault`. It replaces a fault of the same kind on the same links; one without effect only removes that fault. */
export function addLinkFault(faults: readonly LinkFault[], fault: LinkFault): readonly LinkFault[] {
  const others = faults.filter(
    ({ kind, from, to }) => kind !== fault.kind || !sameNodes(from, fault.from) || !sameNodes(to, fault.to),
  );
  return hasNoEffect(fault) ? others : [...others, fault];
}

/** Whether a fault affects the link from `source` to `target`. */
export const affectsLink = ({ from, to }: LinkFault, source: string, target: string): boolean =>
  (from === undefined || from.includes(source)) && (to === undefined || to.includes(target));

/** Whether a partition separates two nodes. */
export function isPartitioned(groups: NetworkFaults['groups'], a: string, b: string): boolean {
  const group = groups.find((each) => each.includes(a));
  return group !== undefined && !group.includes(b) && groups.some((each) => each.includes(b));
}

/** Formats a fault as text: `drop 30 % from n1 to n2`. */
export function describeLinkFault(fault: LinkFault): string {
  const where = `from ${fault.from?.join(', ') ?? 'all'} to ${fault.to?.join(', ') ?? 'all'}`;
  if (fault.kind === 'delay') {
    const [least, most] = fault.addMs;
    return `delay ${least === most ? least : `${least} to ${most}`} ms ${where}`;
  }
  const percent = `${Number((fault.chance * 100).toFixed(2))} %`;
  return `${fault.kind} ${percent}${fault.kind === 'reorder' ? ` within ${fault.withinMs} ms` : ''} ${where}`;
}
