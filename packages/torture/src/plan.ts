import { Draw } from './draw.ts';
import { type Act, FAULTS, type FaultKind, SHARD_FAULTS } from './faults.ts';

/** A fault and its time, in milliseconds after the clients have begun. */
export interface PlannedFault {
  readonly kind: string;
  readonly atMs: number;
  readonly forMs: number;
  readonly act: Act;
}

export interface PlanOptions {
  readonly seed: number;
  readonly nodes: readonly string[];
  /** Default 1. */
  readonly shards?: number;
  readonly kinds: readonly string[];
  readonly lengthMs: number;
}

/** Time without faults at the beginning, between the beginnings of two faults, and how long one takes, in milliseconds. */
const CALM_MS = 1_000;
const GAP_MS = [1_000, 5_000] as const;
const SPAN_MS = [500, 8_000] as const;

/** Draws all faults of a run. The same options give the same plan; a longer run begins with that of a shorter one. */
export function planFaults({
  seed,
  nodes: founders,
  shards = 1,
  kinds,
  lengthMs,
}: PlanOptions): readonly PlannedFault[] {
  const draw = new Draw(seed, 'faults');
  const plan: PlannedFault[] = [];
  let nodes = founders;
  const free = new Map<string, number>();
  // Each kind has its turn before one comes again, so that a short run has many.
  let turn: string[] = [];
  for (let atMs = CALM_MS; kinds.length > 0; atMs += draw.whole(...GAP_MS)) {
    if (turn.length === 0) turn = draw.shuffled(kinds);
    const kind = turn.pop() as string;
    atMs = Math.max(atMs, free.get(kind) ?? 0);
    if (atMs >= lengthMs) break;
    const forMs = draw.whole(...SPAN_MS);
    // The end of a fault takes its time, for example until a node has started.
    free.set(kind, atMs + forMs + CALM_MS);
    const act = ((FAULTS[kind] ?? SHARD_FAULTS[kind]) as FaultKind).draw(draw, nodes, founders.length, shards);
    nodes = act.nodes ?? nodes;
    plan.push({ kind, atMs, forMs, act });
  }
  return plan;
}
