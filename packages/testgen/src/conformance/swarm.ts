import type { RandomStream } from '@synod/protocol/internal/values';
import { countAddedValues } from '../search/growth.ts';
import type { Stimulus } from '../steps/test-case.ts';
import type { ModelEdge, ModelPath } from './graph.ts';
import type { ModelSurvey } from './survey.ts';

/** How many stimuli are tried for one step. */
const TRIES = 8;
/**
 * The share of the runs that keep their lists filled.
 * Otherwise, most steps of a model with many ways to remove find nothing to remove.
 */
const FILLING_RUNS = 0.4;

/**
 * Draws the steps of one run without rating them.
 * It favours some event types for a while, so that lists fill and empty again (Groce et al., *Swarm Testing*).
 */
export class SwarmSteps {
  readonly #survey: ModelSurvey;
  readonly #random: RandomStream;
  /** The favourites change after this many steps. */
  readonly #period: number;
  /** Whether most steps try to take the same transition as the step before. */
  readonly #repeats: boolean;
  /** The share of the steps that take a favourite. */
  readonly #bias: number;
  #favourites: readonly string[];
  /** How many items the run still has to add to the model's lists. Undefined if it does not fill them. */
  #missing: number | undefined;
  /** The last event that has added an item, and the number of values in that item. */
  #filler: { readonly type: string; readonly values: number } | undefined;

  constructor(survey: ModelSurvey, random: RandomStream, length: number) {
    this.#survey = survey;
    this.#random = random;
    this.#period = Math.ceil(length * random.between(0.2, 0.8));
    this.#repeats = random.chance(0.2);
    this.#bias = random.pick([0.3, 0.7, 0.9, 1]);
    this.#favourites = this.#someOf(survey.eventTypes);
    if (random.chance(FILLING_RUNS)) this.#missing = Math.ceil(length * random.between(0.15, 0.4));
  }

  /** Returns a step, which the model seldom refuses. Returns undefined if it finds none. */
  after(path: ModelPath): ModelEdge | undefined {
    const filling = (this.#missing ?? 0) > 0 ? this.#fill(path) : undefined;
    const edge = filling ?? this.#choose(path);
    if (edge && this.#missing !== undefined && this.#filler)
      this.#missing -= countAddedValues(edge.from, edge.taken.world) / this.#filler.values;
    return edge;
  }

  /** Returns a step that adds an item. If it finds none, the lists count as full. */
  #fill(path: ModelPath): ModelEdge | undefined {
    const { graph, mixer } = this.#survey;
    const types = this.#random.shuffle(graph.subject.accepts(path.world));
    const known = types.filter((type) => type === this.#filler?.type);
    const retries = known.flatMap((type) => Array<string>(TRIES).fill(type));
    // The first type is random, so that other ways to add get their turn.
    for (const type of [...types.slice(0, 1), ...retries, ...types]) {
      const drawn = this.#draw(path, [type]);
      const edge = drawn && graph.take(path.world, mixer.vary(drawn, path, this.#random));
      const values = edge ? countAddedValues(edge.from, edge.taken.world) : 0;
      if (!edge || values <= 0 || mixer.hasDoubtfulFraction([edge])) continue;
      this.#filler = { type, values };
      return edge;
    }
    this.#missing = 0;
    return undefined;
  }

  #choose(path: ModelPath): ModelEdge | undefined {
    const { graph, mixer, eventTypes } = this.#survey;
    const random = this.#random;
    if (path.edges.length % this.#period === 0)
      this.#favourites = this.#someOf(eventTypes.filter((type) => !this.#favourites.includes(type)));
    const again = this.#repeats && random.chance(0.9) && this.#again(path);
    if (again) return again;
    const mayRefuse = !path.edges.at(-1)?.isRefused && random.chance(0.2);
    const types = mayRefuse ? eventTypes : graph.subject.accepts(path.world);
    const favourites = random.chance(this.#bias) ? types.filter((type) => this.#favourites.includes(type)) : [];
    for (let tries = 0; tries < TRIES; tries++) {
      const stimulus = this.#draw(path, tries < 2 && favourites.length > 0 ? favourites : types);
      const edge = stimulus && graph.take(path.world, stimulus);
      if (edge && (mayRefuse || !edge.isRefused) && !mixer.hasDoubtfulFraction([edge])) return edge;
    }
    return undefined;
  }

  #someOf(types: readonly string[]): readonly string[] {
    const most = Math.max(1, this.#survey.eventTypes.length - 1);
    return this.#random.shuffle(types).slice(0, this.#random.integer(1, most));
  }

  /** Takes the last transition again, with another payload. */
  #again(path: ModelPath): ModelEdge | undefined {
    const { graph, mixer } = this.#survey;
    const last = path.edges.at(-1);
    if (!last || last.isRefused) return undefined;
    for (let tries = 0; tries < TRIES; tries++) {
      const edge = graph.take(path.world, mixer.vary(last.stimulus, path, this.#random));
      if (edge?.label === last.label && !mixer.hasDoubtfulFraction([edge])) return edge;
    }
    return undefined;
  }

  #draw(path: ModelPath, types: readonly string[]): Stimulus | undefined {
    const survey = this.#survey;
    const random = this.#random;
    const { world } = path;
    const choices = [...types, ...survey.graph.subject.pending(world)];
    if (choices.length === 0) return undefined;
    const choice = random.pick(choices);
    const type = typeof choice === 'string' ? choice : undefined;
    const stimuli =
      type && survey.eventTypes.includes(type) && random.chance(0.98)
        ? survey.validEvents(type, world)
        : survey.sampleIn(world, type ? [type] : []);
    if (stimuli.length === 0) return undefined;
    const stimulus = random.pick(stimuli);
    return random.chance(0.6) ? survey.mixer.vary(stimulus, path, random) : stimulus;
  }
}
