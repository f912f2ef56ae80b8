import * as v from 'valibot';
import { describeLinkFault, hasNoEffect, type LinkFault } from '../host/network-faults.ts';

// Trace records of injected faults.

const names = v.pipe(v.array(v.string()), v.readonly());
const links = { from: v.optional(names), to: v.optional(names) };
const chance = v.pipe(v.number(), v.minValue(0), v.maxValue(1));

const faultSchema = v.variant('kind', [
  v.object({
    kind: v.literal('partition'),
    /**
     * Nodes in different groups cannot reach each other. A single group is cut off from all other nodes.
     * A node in no group reaches all nodes.
     */
    groups: v.optional(v.pipe(v.array(names), v.readonly())),
    /** Each of these nodes reaches only its two neighbours in this ring. */
    ring: v.optional(names),
    /** A one-way partition: messages from `from` never reach `to`. */
    ...links,
  }),
  v.object({ kind: v.literal('drop'), ...links, chance }),
  v.object({
    kind: v.literal('delay'),
    ...links,
    addMs: v.pipe(v.tuple([v.number(), v.number()]), v.readonly()),
    bytesPerSecond: v.optional(v.number()),
  }),
  /** `echoes`: any earlier message may be delivered again. */
  v.object({ kind: v.literal('duplicate'), ...links, chance, echoes: v.optional(v.boolean()) }),
  v.object({ kind: v.literal('reorder'), ...links, chance, withinMs: v.number() }),
  v.object({ kind: v.literal('crash'), nodes: names }),
  /** `run`: timers still fire, and the node stops at each message. */
  v.object({ kind: v.literal('pause'), nodes: names, timers: v.optional(v.picklist(['stop', 'run'])) }),
  /** `rate`: speed of the clocks, where 1 is normal. `jumpMs`: how far they jumped ahead. */
  v.object({ kind: v.literal('skew'), nodes: names, rate: v.number(), jumpMs: v.optional(v.number()) }),
  v.object({
    kind: v.literal('disk'),
    nodes: names,
    mode: v.picklist(['slow', 'full', 'torn', 'replaced', 'restored']),
    slowness: v.optional(v.number()),
    /** Range of the extra time that a sync takes, in milliseconds. */
    syncMs: v.optional(v.pipe(v.tuple([v.number(), v.number()]), v.readonly())),
  }),
  /** All faults of the network and of clocks. Only records with phase `end` have this kind. */
  v.object({ kind: v.literal('all') }),
]);

/** A fault of a network, a node, its clock or its disk. */
export type TraceFault = Readonly<v.InferOutput<typeof faultSchema>>;

/** Validates the record that a fault begins or ends. */
export const faultEventSchema = v.object({
  type: v.literal('fault'),
  phase: v.picklist(['begin', 'end']),
  /** The same in all records of one fault. A fault that begins replaces an active one with the same id. */
  id: v.string(),
  fault: faultSchema,
  /**
   * Who injected the fault: a person, the schedule of a simulation, the checker within a model's limits,
   * or a test or other program.
   */
  by: v.picklist(['person', 'schedule', 'model', 'test']),
  /**
   * The tool in which a person requested the fault, for example `the inspector`. The nodes record whether and how it
   * took effect.
   */
  asked: v.optional(v.string()),
});

export type FaultEvent = Readonly<v.InferOutput<typeof faultEventSchema>>;

/** Who injected a fault. */
export type FaultSource = Pick<FaultEvent, 'by' | 'asked'>;

/** Whether the fault affects links. */
export const isLinkFault = (fault: TraceFault): fault is Extract<TraceFault, Pick<LinkFault, 'kind'>> =>
  'addMs' in fault || 'chance' in fault;

const isNone = (fault: TraceFault): boolean =>
  isLinkFault(fault) ? hasNoEffect(fault) : fault.kind === 'skew' && fault.rate === 1;

const listOf = (nodes: readonly string[] | undefined): string => nodes?.toSorted().join(', ') ?? 'all';

/** The id of a fault. Only one fault of a kind can be active on the same links or the same nodes. */
function placeOf(fault: TraceFault): string {
  if (isLinkFault(fault)) return `${fault.kind} from ${listOf(fault.from)} to ${listOf(fault.to)}`;
  if (fault.kind === 'disk') return `${fault.mode} disk ${listOf(fault.nodes)}`;
  return 'nodes' in fault ? `${fault.kind} ${listOf(fault.nodes)}` : fault.kind;
}

/**
 * Builds the record that a fault begins.
 * It replaces one of the same kind; a fault without effect (`chance: 0`) only ends that one.
 */
export const faultBegins = (fault: TraceFault, source: FaultSource): FaultEvent => ({
  type: 'fault',
  phase: isNone(fault) ? 'end' : 'begin',
  id: placeOf(fault),
  fault,
  ...source,
});

/** Builds the record that a fault from `faultBegins` ends. */
export const faultEnds = (fault: TraceFault, source: FaultSource): FaultEvent => ({
  ...faultBegins(fault, source),
  phase: 'end',
});

/** Formats a fault record as text: `partition n1 | n2, n3 by a person at the inspector`. */
export function describeFault({ phase, fault, asked }: Omit<FaultEvent, 'type'>): string {
  const over = phase === 'end' && !isNone(fault) ? ' is over' : '';
  return `${wordsOf(fault)}${over}${asked === undefined ? '' : ` by a person at ${asked}`}`;
}

function wordsOf(fault: TraceFault): string {
  switch (fault.kind) {
    case 'partition':
      return `partition${partsOf(fault)}`;
    case 'crash':
      return `crash of ${fault.nodes.join(', ')}`;
    case 'pause':
      return `pause of ${fault.nodes.join(', ')}${fault.timers === 'run' ? ', timers go on' : ''}`;
    case 'skew': {
      const jump = fault.jumpMs ? `, ${fault.jumpMs} ms ahead` : '';
      return `skew ${fault.nodes.join(', ')} to ${Number(fault.rate.toFixed(6))} times the true speed${jump}`;
    }
    case 'disk': {
      const slowness = fault.slowness === undefined ? '' : `, ${fault.slowness} times slower`;
      const syncs = fault.syncMs === undefined ? '' : `, a sync takes ${fault.syncMs.join(' to ')} ms longer`;
      return `${fault.mode} disk of ${fault.nodes.join(', ')}${slowness}${syncs}`;
    }
    case 'all':
      return 'every network and clock fault';
    case 'delay': {
      const line = fault.bytesPerSecond === undefined ? '' : `, ${fault.bytesPerSecond} bytes a second`;
      return `${describeLinkFault(fault)}${line}`;
    }
    case 'duplicate':
      return `${describeLinkFault(fault)}${fault.echoes ? ', echoes of any age' : ''}`;
    default:
      return describeLinkFault(fault);
  }
}

function partsOf({ groups = [], ring = [], from = [], to = [] }: Extract<TraceFault, { kind: 'partition' }>): string {
  const parts = groups.length === 1 ? [...groups, ['all others']] : groups;
  if (parts.length > 0) return ` ${parts.map((group) => group.join(', ')).join(' | ')}`;
  if (ring.length > 0) return ` to a ring of ${ring.join(', ')}`;
  return from.length > 0 ? ` one way, from ${from.join(', ')} to ${to.join(', ')}` : '';
}
