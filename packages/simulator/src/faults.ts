import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import * as v from 'valibot';

// A fault schedule is plain data.
// It is written by hand or drawn by the nemesis, reduced by the shrinker, and stored in replay files.

/** The names of all faults. */
export const FAULT_NAMES = [
  'drop',
  'delay',
  'duplicate',
  'reorder',
  'partition',
  'crash',
  'pause',
  'skew',
  'disk',
] as const;

export type FaultName = (typeof FAULT_NAMES)[number];

/** Stands for the node that sent the most messages in the last half second. In many protocols, this is the leader. */
export const BUSIEST = '*busiest';

const milliseconds = v.pipe(v.number(), v.finite(), v.minValue(0));
const chance = v.pipe(v.number(), v.minValue(0), v.maxValue(1));
const node = v.pipe(v.string(), v.minLength(1));
const nodes = v.pipe(v.array(node), v.minLength(1));

/** The fault begins `atMs` after the start, in simulated time. It ends `forMs` later, or when all faults heal. */
const span = { atMs: milliseconds, forMs: milliseconds };

/** The links that a network fault affects: from any node in `from` to any node in `to`. Default of each: all nodes. */
const links = { from: v.optional(nodes), to: v.optional(nodes) };

const drop = v.strictObject({ kind: v.literal('drop'), ...span, ...links, chance });
const delay = v.strictObject({
  kind: v.literal('delay'),
  ...span,
  ...links,
  /** Range of the extra latency, drawn uniformly for each message. */
  addMs: v.tuple([milliseconds, milliseconds]),
  /** Bandwidth of the link. Messages queue for it. */
  bytesPerSecond: v.optional(v.pipe(v.number(), v.minValue(1))),
});
const duplicate = v.strictObject({
  kind: v.literal('duplicate'),
  ...span,
  ...links,
  chance,
  /** Whether to duplicate a random earlier message instead of the current one. */
  echoes: v.optional(v.boolean()),
});
const reorder = v.strictObject({
  kind: v.literal('reorder'),
  ...span,
  ...links,
  chance,
  /** Longest time by which a message may be delivered out of order. */
  withinMs: milliseconds,
});

/** The shape of a partition. All shapes except `oneWay` cut both directions. */
const shape = v.variant('shape', [
  /** Isolates one node. */
  v.strictObject({ shape: v.literal('isolate'), node }),
  /** Separates groups of nodes. A node in no group reaches all nodes. */
  v.strictObject({ shape: v.literal('groups'), groups: v.pipe(v.array(nodes), v.minLength(2)) }),
  /** Two groups that are connected only through one node. */
  v.strictObject({ shape: v.literal('bridge'), left: nodes, right: nodes, bridge: node }),
  /** Each node reaches only its two neighbours in the ring. */
  v.strictObject({ shape: v.literal('ring'), order: nodes }),
  /** Messages from `from` never reach `to`; the other direction works. */
  v.strictObject({ shape: v.literal('oneWay'), from: nodes, to: nodes }),
  /** A majority cannot reach the leader, but all other nodes can reach each other. */
  v.strictObject({ shape: v.literal('majorityWithoutLeader'), leader: node }),
]);

export type PartitionShape = v.InferOutput<typeof shape>;

const partition = v.strictObject({ kind: v.literal('partition'), ...span, between: shape });

const crash = v.strictObject({
  kind: v.literal('crash'),
  ...span,
  nodes,
  /** Whether the node's last messages are lost, as in a crash in the middle of a step. */
  cutsSends: v.optional(v.boolean()),
});
const pause = v.strictObject({
  kind: v.literal('pause'),
  ...span,
  nodes,
  /**
   * `stop` (default): the process gets no CPU time. `run`: its timers still fire, but it blocks before sending and
   * after receiving a message until the pause is over, as in the experiments of Lifeguard (§V).
   */
  timers: v.optional(v.picklist(['stop', 'run'])),
});
const skew = v.strictObject({
  kind: v.literal('skew'),
  ...span,
  nodes,
  /** Drift of the clock as a fraction: positive if it is fast, negative if it is slow. */
  drift: v.pipe(v.number(), v.minValue(-0.9), v.maxValue(9)),
  /** Jump ahead at the beginning of the fault. */
  jumpMs: v.optional(milliseconds),
});
const disk = v.strictObject({
  kind: v.literal('disk'),
  ...span,
  nodes,
  /**
   * `slow`: a sync takes `slowness` times as long. `full`: writes fail, and the node halts until there is space, unless
   * all its machines have a transition for `storage.full`: they get that event, and their further writes succeed.
   * `torn`: a crash during a sync leaves only a part of its records and damages the next one.
   * `replaced`: the node crashes, and restarts with an empty disk at the end of the fault. Only some protocols tolerate
   * this.
   * `restored`: like `replaced`, but with a copy of its own disk, as it was at `copiedAtMs`.
   */
  mode: v.picklist(['slow', 'full', 'torn', 'replaced', 'restored']),
  copiedAtMs: v.optional(milliseconds),
  slowness: v.optional(v.pipe(v.number(), v.minValue(1))),
});

const faultSchema = v.variant('kind', [drop, delay, duplicate, reorder, partition, crash, pause, skew, disk]);
const scheduleSchema = v.array(faultSchema);

/** One fault in the schedule of a simulated run. */
export type Fault = v.InferOutput<typeof faultSchema>;
export type FaultOf<K extends FaultName> = Extract<Fault, { kind: K }>;
/** A fault that affects links. */
export type ScheduledLinkFault = FaultOf<'drop' | 'delay' | 'duplicate' | 'reorder'>;

/** Faults with their times. Faults at the same time begin in list order. */
export type Schedule = readonly Fault[];

/** All node names in a fault. */
export function nodesInFault(fault: Fault): readonly string[] {
  switch (fault.kind) {
    case 'drop':
    case 'delay':
    case 'duplicate':
    case 'reorder':
      return [...(fault.from ?? []), ...(fault.to ?? [])];
    case 'partition':
      return nodesOfShape(fault.between);
    default:
      return fault.nodes;
  }
}

function nodesOfShape(between: PartitionShape): readonly string[] {
  switch (between.shape) {
    case 'isolate':
      return [between.node];
    case 'groups':
      return between.groups.flat();
    case 'bridge':
      return [...between.left, ...between.right, between.bridge];
    case 'ring':
      return between.order;
    case 'oneWay':
      return [...between.from, ...between.to];
    case 'majorityWithoutLeader':
      return [between.leader];
  }
}

/**
 * Validates an untrusted schedule. With `known`, it may only name these nodes.
 * @throws SynodError `SCHEDULE_INVALID`, with the invalid part.
 */
export function parseSchedule(value: unknown, known?: readonly string[]): Schedule {
  const result = v.safeParse(scheduleSchema, value);
  if (!result.success) {
    throw invalid(`${describeIssues(result.issues as never)}. Correct it, or use random faults instead`);
  }
  const names = known && new Set(known);
  for (const [index, fault] of result.output.entries()) {
    if (fault.kind === 'delay' && fault.addMs[0] > fault.addMs[1]) {
      throw invalid(`${index}.addMs: ${fault.addMs.join(' is greater than ')}; write the smaller value first`);
    }
    if (fault.kind === 'disk' && fault.mode === 'restored' && !((fault.copiedAtMs ?? Number.NaN) <= fault.atMs)) {
      throw invalid(`${index}.copiedAtMs: a restored disk needs the time of its copy, at most atMs`);
    }
    for (const name of names ? nodesInFault(fault) : []) {
      if (name === BUSIEST || names?.has(name)) continue;
      throw invalid(
        `${index} (${fault.kind} at ${fault.atMs} ms) names the unknown node "${name}"; the nodes are ${known?.join(', ')}`,
      );
    }
  }
  return result.output;
}

const invalid = (what: string): SynodError =>
  new SynodError('SCHEDULE_INVALID', `The fault schedule is invalid: ${what}.`);

/** Formats a fault as text. */
export function describeFault(fault: Fault): string {
  const { kind, atMs: _, forMs, ...rest } = fault;
  const facts = Object.entries(rest).map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return `${kind} for ${forMs} ms: ${facts.join(', ')}`;
}
