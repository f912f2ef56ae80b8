import type { Chart } from '@synod/protocol';
import type { SystemState, TracedActor, TracedNode } from './state.ts';

// The wire format of the system state. Charts dominate its size and are mostly shared, so each is sent once.

interface PackedActor extends Omit<TracedActor, 'chart'> {
  /** An index into `charts`. */
  readonly chart: number;
}

type NodeOf<A> = Omit<TracedNode, 'actors'> & { readonly actors: Readonly<Record<string, A>> };

export interface PackedSystem {
  readonly charts: readonly Chart[];
  readonly nodes: Readonly<Record<string, NodeOf<PackedActor>>>;
}

const texts = new WeakMap<Chart, string>();

/** A chart's JSON, used as a cache key. It is equal for all actors that run the same machine. */
function textOf(chart: Chart): string {
  const text = texts.get(chart) ?? JSON.stringify(chart);
  texts.set(chart, text);
  return text;
}

/** Packs a system state, removing duplicate charts. */
export function packSystem(system: SystemState): PackedSystem {
  const charts: Chart[] = [];
  const places: Map<string, number> = new Map();
  const place = (chart: Chart): number => {
    const known = places.get(textOf(chart));
    if (known !== undefined) return known;
    places.set(textOf(chart), charts.length);
    return charts.push(chart) - 1;
  };
  return {
    charts,
    nodes: mapActors(system, (actor: TracedActor): PackedActor => ({ ...actor, chart: place(actor.chart) })),
  };
}

/** Unpacks a system state. The second argument caches charts, so that successive states share them. */
export function unpackSystem({ charts, nodes }: PackedSystem, chartCache: Map<string, Chart>): SystemState {
  const shared = charts.map((chart) => {
    const known = chartCache.get(textOf(chart)) ?? chart;
    chartCache.set(textOf(chart), known);
    return known;
  });
  return mapActors(nodes, (actor: PackedActor): TracedActor => ({ ...actor, chart: shared[actor.chart] as Chart }));
}

/** Maps the actors of all nodes. Safe for names such as `__proto__`. */
function mapActors<A, B>(
  nodes: Readonly<Record<string, NodeOf<A>>>,
  change: (actor: A) => B,
): Readonly<Record<string, NodeOf<B>>> {
  const changed = Object.create(null) as Record<string, NodeOf<B>>;
  for (const [name, node] of Object.entries(nodes)) {
    const actors = Object.entries(node.actors).map(([address, actor]) => [address, change(actor)] as const);
    changed[name] = { ...node, actors: Object.fromEntries(actors) };
  }
  return changed;
}
