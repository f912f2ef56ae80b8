import type { PlayedCurve } from '@synod/protocol/internal/verify';
import type { SimActor } from '../actor.ts';
import type { SimCluster } from '../cluster.ts';
import { type Micros, millis } from '../time.ts';

/** The number of samples that a curve keeps. */
const SAMPLES = 150;

/** Samples the `view.curve` of each actor that has one, at a fixed interval. */
export class CurveSampler {
  /** The time of the next sample. */
  due: Micros;
  readonly #cluster: SimCluster;
  readonly #interval: Micros;
  readonly #points: ReadonlyMap<SimActor, (readonly [number, number])[]>;

  constructor(cluster: SimCluster, span: Micros) {
    this.#cluster = cluster;
    this.#interval = Math.ceil(span / SAMPLES);
    this.#points = new Map(cluster.actors.filter(({ protocol }) => protocol.view?.curve).map((actor) => [actor, []]));
    this.due = this.#points.size > 0 ? 0 : Number.POSITIVE_INFINITY;
  }

  get curves(): readonly PlayedCurve[] {
    return [...this.#points].map(([{ address, protocol, snapshot }, points]) => ({
      actor: address,
      label: protocol.view?.curve?.label ?? '',
      points: [...points],
      spanMs: millis(this.#interval * SAMPLES),
      thresholds: protocol.view?.curve?.thresholds?.(snapshot.context) ?? {},
    }));
  }

  /** Takes the samples that are due. */
  sample(): void {
    const { now } = this.#cluster;
    if (now < this.due) return;
    this.due = now + this.#interval;
    const oldestMs = millis(now - this.#interval * SAMPLES);
    for (const [{ index, node, protocol, snapshot }, points] of this.#points) {
      const { up } = this.#cluster.view(index);
      const value = up ? protocol.view?.curve?.value(snapshot.context, node.clock.read(now)) : undefined;
      if (value !== undefined && Number.isFinite(value)) points.push([millis(now), value]);
      if (points[0] && points[0][0] < oldestMs) points.shift();
    }
  }
}
