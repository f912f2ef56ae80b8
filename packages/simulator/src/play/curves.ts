import type { PlayedCurve } from '@synod/protocol/internal/verify';
import type { SimActor } from '../actor.ts';
import type { SimCluster } from '../cluster.ts';
import { type Micros, millis } from '../time.ts';

/** The number of samples that a curve keeps. */
const SAMPLES = 150;

interface Samples {
  readonly points: PlayedCurve['points'][number][];
  thresholds: PlayedCurve['thresholds'];
}

/** Samples the `view.curve` of each actor that has one, at a fixed interval. */
export class CurveSampler {
  /** The time of the next sample. */
  due: Micros;
  readonly #cluster: SimCluster;
  readonly #interval: Micros;
  readonly #samples: ReadonlyMap<SimActor, Samples>;

  constructor(cluster: SimCluster, span: Micros) {
    this.#cluster = cluster;
    this.#interval = Math.ceil(span / SAMPLES);
    const actors = cluster.actors.filter(({ protocol }) => protocol.view?.curve);
    this.#samples = new Map(actors.map((actor) => [actor, { points: [], thresholds: {} }]));
    this.due = actors.length > 0 ? 0 : Number.POSITIVE_INFINITY;
  }

  get curves(): readonly PlayedCurve[] {
    return [...this.#samples].map(([{ address, protocol }, { points, thresholds }]) => ({
      actor: address,
      label: protocol.view?.curve?.label ?? '',
      points: [...points],
      spanMs: millis(this.#interval * SAMPLES),
      thresholds,
    }));
  }

  /** Takes the samples that are due. */
  sample(): void {
    const { now } = this.#cluster;
    if (now < this.due) return;
    this.due = now + this.#interval;
    const oldestMs = millis(now - this.#interval * SAMPLES);
    for (const [{ index, node, protocol }, samples] of this.#samples) {
      const { up, context } = this.#cluster.view(index);
      const { points } = samples;
      const value = up ? protocol.view?.curve?.value(context, node.clock.read(now)) : undefined;
      if (value !== undefined && Number.isFinite(value)) points.push([millis(now), value]);
      if (points[0] && points[0][0] < oldestMs) points.shift();
      samples.thresholds = protocol.view?.curve?.thresholds?.(context) ?? {};
    }
  }
}
