import { HistoryJudge } from '@synod/checker/internal/history';
import type { Address, Lesson, NodeView, Property } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import { plainJson } from '@synod/protocol/internal/trace';
import { isOperationEvent, LINEARIZABILITY } from '@synod/protocol/internal/verify';
import type { EventObject } from 'xstate';
import { PropertyMonitor } from '../monitor.ts';
import type { Violation } from '../violation.ts';

/** The verdict on a property so far. */
export interface PlayVerdict extends Pick<Property, 'name' | 'source' | 'about'> {
  readonly kind: Property['kind'] | typeof LINEARIZABILITY.kind;
  readonly verdict: 'holds' | 'violated' | 'open';
  readonly message: string;
  readonly isNotJudged?: true;
}

/** The history is judged after each answer, so it must be short. */
const HISTORY_LIMITS = { maxOperations: 500, maxStates: 100_000, maxSeconds: 1, explainSeconds: 0.5 };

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
  readonly #history: HistoryJudge | undefined;
  readonly #decided = new Map<string, Outcome>();
  /** Violations whose evidence is read when the step is complete. */
  #fresh: Omit<Violation, 'atMs'>[] = [];

  constructor(views: readonly NodeView[], { properties = [], object }: Lesson, network: NetworkView) {
    this.#history = object && new HistoryJudge(object, HISTORY_LIMITS);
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
    const verdicts = this.#properties.map((property): PlayVerdict => {
      const { name, kind, source, about } = property;
      return { name, kind, source, ...(about && { about }), ...(this.#decided.get(name) ?? firstOutcome(property)) };
    });
    if (!this.#history) return verdicts;
    const { operations: _, message, ...outcome } = this.#history.judge();
    return [...verdicts, { ...LINEARIZABILITY, ...outcome, message: String(plainJson(message, {})) }];
  }

  /** Takes an event that a member has emitted. */
  emitted(actor: Address, event: EventObject): void {
    if (isOperationEvent(event)) this.#history?.add(actor, event);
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
