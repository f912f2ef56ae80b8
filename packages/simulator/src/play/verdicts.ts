import type { NodeView, Property } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import { plainJson } from '@synod/protocol/internal/trace';
import { PropertyMonitor } from '../monitor.ts';
import type { Violation } from '../violation.ts';

/** The verdict on a property so far. */
export interface PlayVerdict extends Pick<Property, 'name' | 'source' | 'about'> {
  readonly kind: Property['kind'];
  readonly verdict: 'holds' | 'violated' | 'open';
  readonly message: string;
  readonly isNotJudged?: true;
}

type Outcome = Pick<PlayVerdict, 'verdict' | 'message' | 'isNotJudged'>;

function firstOutcome({ kind }: Property): Outcome {
  if (kind === 'always' || kind === 'step') return { verdict: 'holds', message: 'Holds so far.' };
  if (kind === 'sometimes') return { verdict: 'open', message: 'Not reached so far.' };
  return { verdict: 'open', isNotJudged: true, message: 'Not judged: it needs a run that ends.' };
}

/** Judges the properties of a played cluster. The run goes on after a violation, to show its effect. */
export class PlayVerdicts {
  readonly monitor: PropertyMonitor;
  readonly #properties: readonly Property[];
  readonly #network: NetworkView;
  readonly #decided = new Map<string, Outcome>();
  /** Violations whose evidence is read when the step is complete. */
  #fresh: Omit<Violation, 'atMs'>[] = [];

  constructor(views: readonly NodeView[], properties: readonly Property[], network: NetworkView) {
    this.#properties = properties;
    this.#network = network;
    this.monitor = new PropertyMonitor(
      views,
      properties,
      (violation) => this.#fresh.push(violation),
      (name) => this.#decided.set(name, { verdict: 'holds', message: 'Reached.' }),
    );
    this.monitor.check();
  }

  get verdicts(): readonly PlayVerdict[] {
    return this.#properties.map((property) => {
      const { name, kind, source, about } = property;
      return { name, kind, source, ...(about && { about }), ...(this.#decided.get(name) ?? firstOutcome(property)) };
    });
  }

  /** Completes the judgement of a step, once its messages are sent. Returns the texts of new violations. */
  settle(): readonly string[] {
    this.monitor.checkNetwork(this.#network);
    return this.#fresh.splice(0).flatMap(({ property: name, part }) => {
      if (this.#decided.get(name)?.verdict === 'violated') return [];
      const text = [part ? `Violated after a step of ${part}.` : 'Violated.', this.#summaryOf(name)];
      // The summary may quote a context, so it passes the filter for credentials.
      const message = String(plainJson(text.filter(Boolean).join(' '), {}));
      this.#decided.set(name, { verdict: 'violated', message });
      return `${name}: ${message}`;
    });
  }

  #summaryOf(name: string): string | undefined {
    const property = this.#properties.find((each) => each.name === name);
    if (property?.kind !== 'always') return undefined;
    const evidence = property.evidence?.(this.monitor.views, this.#network);
    return typeof evidence === 'object' ? evidence.summary : evidence;
  }
}
