import { streamOf, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import {
  BUSIEST,
  FAULT_NAMES,
  type Fault,
  type FaultName,
  type FaultOf,
  type PartitionShape,
  type Schedule,
} from './faults.ts';
import type { FaultIntensities, Intensity } from './intensities.ts';

/** Milliseconds between the beginnings of two faults of one kind, on average. */
const GAP_MS: Record<Exclude<Intensity, 'none'>, number> = { low: 30_000, medium: 10_000, high: 3_000 };

/** How long a fault lasts, in milliseconds. */
const LASTS_MS: Record<FaultName, readonly [number, number]> = {
  drop: [500, 5_000],
  delay: [500, 5_000],
  duplicate: [500, 5_000],
  reorder: [500, 5_000],
  partition: [500, 8_000],
  crash: [50, 4_000],
  pause: [50, 3_000],
  skew: [1_000, 10_000],
  disk: [500, 6_000],
};

/** Options for drawing a fault schedule. */
export interface NemesisOptions {
  readonly seed: number;
  readonly faults: FaultIntensities;
  /** The nodes that faults may affect. */
  readonly nodes: readonly string[];
  /** Length of the phase in which faults begin, in milliseconds. */
  readonly forMs: number;
  /** How many disks may be replaced with empty ones. Default 0. */
  readonly replacedDisks?: number;
  /** Maximum clock drift, as a fraction. Setting it also disables clock jumps. Default: no limit. */
  readonly maxDrift?: number;
  /** How many disks may be replaced with older copies of themselves. Default 0. */
  readonly restoredDisks?: number;
  /** Whether `duplicate` faults also redeliver old messages. Default false. */
  readonly echoes?: boolean;
  /**
   * Times of requests, in ascending order. Half of the faults are moved to just after the next request, so that they
   * affect its messages.
   */
  readonly moments?: readonly number[];
  /**
   * Changes the frequency and the length of each kind of fault, or switches it off.
   * Lost disks and echoes are never switched off.
   */
  readonly pace?: (kind: FaultName) => FaultPace;
}

/** Factors for the time between two faults of a kind, and for their length. */
export interface FaultPace {
  readonly gap: number;
  readonly length: number;
  readonly isOff?: boolean;
}

const USUAL_PACE: FaultPace = { gap: 1, length: 1 };

/** Draws a fault schedule. Each kind of fault has its own random stream, so omitting one does not change the others. */
export function drawSchedule(options: NemesisOptions): Schedule {
  const { seed, faults, nodes, forMs, maxDrift } = options;
  if (nodes.length === 0) return [];
  const drawn = drawLostDisks(options);
  for (const kind of FAULT_NAMES) {
    const intensity = faults[kind] ?? 'none';
    if (intensity === 'none') continue;
    const stream = streamOf(seed, 'nemesis', kind);
    const pace = options.pace?.(kind) ?? USUAL_PACE;
    if (pace.isOff) continue;
    const gap = GAP_MS[intensity] * pace.gap;
    for (
      let atMs = round(stream.between(0, gap));
      atMs < forMs;
      atMs = round(atMs + stream.between(gap / 2, (gap * 3) / 2))
    ) {
      // End the fault within the fault phase, because all faults heal after it anyway.
      const lasts = round(Math.min(stream.between(...LASTS_MS[kind]) * pace.length, forMs - atMs));
      const fault = draw[kind](stream, nodes, { atMs, forMs: lasts });
      if (fault.kind !== 'skew') drawn.push(aligned(fault, options));
      else drawn.push(maxDrift === undefined ? fault : bounded(fault, maxDrift, gap / 2));
    }
  }
  if (options.echoes && (faults.duplicate ?? 'none') !== 'none') {
    const chance = streamOf(seed, 'nemesis', 'echoes').pick([0.03, 0.1, 0.3]);
    drawn.push({ kind: 'duplicate', atMs: 0, forMs, chance, echoes: true });
  }
  return drawn.sort((a, b) => a.atMs - b.atMs);
}

function aligned<F extends Fault>(fault: F, { seed, moments }: NemesisOptions): F {
  const next = moments?.find((atMs) => atMs >= fault.atMs);
  if (next === undefined) return fault;
  const stream = streamOf(seed, 'nemesis', 'aligned', fault.kind, String(fault.atMs));
  return stream.chance(0.5) ? { ...fault, atMs: next + hundredths(stream.between(0, stream.pick([0.1, 10]))) } : fault;
}

function drawLostDisks(options: NemesisOptions): Fault[] {
  const { seed, faults, nodes, forMs, replacedDisks = 0, restoredDisks = 0 } = options;
  const { disk = 'none' } = faults;
  if (disk === 'none') return [];
  const pace = options.pace?.('disk') ?? USUAL_PACE;
  const lost = (mode: string, most: number) =>
    drawReplaced(streamOf(seed, 'nemesis', 'disk', mode), nodes, forMs, most, GAP_MS[disk] * pace.gap).map((fault) =>
      aligned({ ...fault, forMs: Math.floor(fault.forMs * pace.length) }, options),
    );
  const stream = streamOf(seed, 'nemesis', 'disk', 'copies');
  const restored = lost('restored', restoredDisks).flatMap((fault): Fault[] => {
    const copiedAtMs = Math.floor(Math.max(0, fault.atMs - stream.between(0, stream.pick([100, 1_000, 10_000]))));
    // A node that restarts from a restored disk may crash again before it has contacted another node.
    const restarts = upTo(stream.pick([0, 0, 1, 3])).map(
      (turn): Fault => ({ kind: 'crash', atMs: fault.atMs + fault.forMs + 12 * turn, forMs: 1, nodes: fault.nodes }),
    );
    return [{ ...fault, mode: 'restored', copiedAtMs }, ...restarts];
  });
  return [...lost('replaced', replacedDisks), ...restored];
}

/** Limits a skew fault to `maxDrift`, and ends it before the next one begins, because drifts add up. */
function bounded(fault: Extract<Fault, { kind: 'skew' }>, maxDrift: number, mostMs: number): Fault {
  const { jumpMs: _, ...rest } = fault;
  const drift = Math.max(-maxDrift, Math.min(maxDrift, fault.drift));
  return { ...rest, drift, forMs: Math.min(fault.forMs, mostMs) };
}

/** Draws disk replacements. The run is split into `most` equal intervals, with at most one replacement in each. */
function drawReplaced(
  stream: RandomStream,
  nodes: readonly string[],
  forMs: number,
  most: number,
  gap: number,
): FaultOf<'disk'>[] {
  const part = forMs / most;
  return Array.from({ length: most }, (_, index): FaultOf<'disk'> => {
    const fromMs = stream.between(0, part);
    const lasts = Math.min(stream.between(...LASTS_MS.disk), part - fromMs);
    const victim = stream.chance(0.5) ? BUSIEST : stream.pick(nodes);
    const span = { atMs: Math.floor(index * part + fromMs), forMs: Math.floor(lasts) };
    return { kind: 'disk', ...span, nodes: [victim], mode: 'replaced' };
  }).filter(() => stream.chance(part / gap));
}

const round = (value: number): number => Math.round(value);
const hundredths = (value: number): number => Math.round(value * 100) / 100;

interface Span {
  readonly atMs: number;
  readonly forMs: number;
}

type Draw = (stream: RandomStream, nodes: readonly string[], span: Span) => Fault;

const draw: Record<FaultName, Draw> = {
  drop: (stream, nodes, span) => ({
    kind: 'drop',
    ...span,
    ...someLinks(stream, nodes),
    chance: stream.pick([0.05, 0.2, 0.5]),
  }),
  delay: (stream, nodes, span) => {
    const most = stream.pick([20, 100, 500]);
    const slow = stream.chance(0.25) ? { bytesPerSecond: stream.pick([2_000, 20_000]) } : {};
    return { kind: 'delay', ...span, ...someLinks(stream, nodes), addMs: [round(most / 10), most], ...slow };
  },
  duplicate: (stream, nodes, span) => ({
    kind: 'duplicate',
    ...span,
    ...someLinks(stream, nodes),
    chance: stream.pick([0.05, 0.3]),
  }),
  reorder: (stream, nodes, span) => ({
    kind: 'reorder',
    ...span,
    ...someLinks(stream, nodes),
    chance: stream.pick([0.1, 0.5]),
    withinMs: stream.pick([10, 100, 500]),
  }),
  partition: (stream, nodes, span) => ({ kind: 'partition', ...span, between: drawShape(stream, nodes) }),
  crash: (stream, nodes, span) => ({
    kind: 'crash',
    ...span,
    nodes: victims(stream, nodes),
    ...(stream.chance(0.3) ? { cutsSends: true } : {}),
  }),
  pause: (stream, nodes, span) => ({ kind: 'pause', ...span, nodes: victims(stream, nodes) }),
  skew: (stream, nodes, span) => ({
    kind: 'skew',
    ...span,
    nodes: victims(stream, nodes),
    drift: hundredths(stream.pick([stream.between(-0.1, 0.1), stream.between(-0.5, 1)])),
    ...(stream.chance(0.3) ? { jumpMs: round(stream.between(10, 1_000)) } : {}),
  }),
  disk: (stream, nodes, span) => {
    const mode = stream.pick(['slow', 'torn', 'full'] as const);
    const slow = mode === 'slow' ? { slowness: stream.pick([10, 50, 200]) } : {};
    return { kind: 'disk', ...span, nodes: mode === 'torn' ? [...nodes] : victims(stream, nodes), mode, ...slow };
  },
};

/** Chooses either all links, or the links from or to some nodes. */
function someLinks(stream: RandomStream, nodes: readonly string[]): { from?: string[]; to?: string[] } {
  const which = stream.next();
  if (which < 0.5) return {};
  const some = victims(stream, nodes);
  return which < 0.75 ? { from: some } : { to: some };
}

/** Chooses a fault's nodes: usually one, often the busiest, and occasionally a minority or all. */
function victims(stream: RandomStream, nodes: readonly string[]): string[] {
  const which = stream.next();
  const shuffled = stream.shuffle(nodes);
  if (which < 0.5) return shuffled.slice(0, 1);
  if (which < 0.8) return [BUSIEST];
  if (which < 0.95) return shuffled.slice(0, Math.max(1, Math.floor((nodes.length - 1) / 2)));
  return [...nodes];
}

function drawShape(stream: RandomStream, nodes: readonly string[]): PartitionShape {
  const order = stream.shuffle(nodes);
  const [first = '', ...rest] = order;
  const half = Math.floor(order.length / 2);
  const named = stream.chance(0.5) ? BUSIEST : first;
  const shapes: PartitionShape[] = [{ shape: 'isolate', node: named }];
  if (order.length >= 2) {
    shapes.push({ shape: 'groups', groups: [order.slice(0, half), order.slice(half)] });
    shapes.push({ shape: 'oneWay', from: [named], to: named === BUSIEST ? order : rest });
  }
  if (order.length >= 3) {
    const middle = Math.ceil(rest.length / 2);
    shapes.push({ shape: 'bridge', left: rest.slice(0, middle), right: rest.slice(middle), bridge: first });
    shapes.push({ shape: 'majorityWithoutLeader', leader: BUSIEST });
  }
  if (order.length >= 4) shapes.push({ shape: 'ring', order });
  return stream.pick(shapes);
}
