import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import type { Stimulus } from '../test-case.ts';
import type { LeadsToProperty, MachineProperty, MachineState, MachineViolation } from './property.ts';

/** A `leadsTo` property that was triggered and is not yet satisfied. */
interface Obligation {
  readonly property: LeadsToProperty;
  readonly sinceStep: number;
  readonly sinceMs: number;
}

/** Evaluates properties along one run. A violated property is reported once and then no longer evaluated. */
export class MachinePropertyMonitor {
  /** Names of `sometimes` properties that were seen. */
  readonly seen = new Set<string>();
  /** Names of the properties that this run has satisfied or violated at least once. */
  readonly decided = new Set<string>();
  #properties: readonly MachineProperty[];
  /** The `eventually` properties that have not held yet. */
  readonly #awaited: Set<MachineProperty>;
  #obligations: readonly Obligation[] = [];
  #steps = 0;

  constructor(properties: readonly MachineProperty[]) {
    this.#properties = properties;
    this.#awaited = new Set(properties.filter(({ kind }) => kind === 'eventually'));
  }

  step(before: MachineState, after: MachineState, stimulus: Stimulus): readonly MachineViolation[] {
    this.#steps += 1;
    for (const { kind, name } of this.#properties) if (kind === 'step') this.decided.add(name);
    const broken = this.#properties.flatMap((property) =>
      property.kind !== 'step' || evaluateProperty(property.name, () => property.holds(before, after, stimulus))
        ? []
        : this.#violate(property, 'The last step violates it.'),
    );
    return [...broken, ...this.state(after)];
  }

  /** Reports all pending properties as violated. Call it when no further step is possible. */
  end(): readonly MachineViolation[] {
    const why = 'and the run has ended: no further step is possible';
    return [
      ...[...this.#awaited].flatMap((property) => this.#violate(property, `It never held, ${why}.`)),
      ...this.#obligations.flatMap(({ property, sinceStep }) =>
        this.#violate(property, `It must hold some time after step ${sinceStep}, but it did not, ${why}.`),
      ),
    ];
  }

  /** Names of the properties that are still pending. */
  get undecided(): readonly string[] {
    return [...new Set([...this.#awaited, ...this.#obligations.map(({ property }) => property)])].map(
      ({ name }) => name,
    );
  }

  /** Returns the violations in the initial state, or in the state after a step. */
  state(state: MachineState): readonly MachineViolation[] {
    const broken = this.#properties.flatMap((property) => {
      if (property.kind === 'step' || property.kind === 'leadsTo') return [];
      const holds = evaluateProperty(property.name, () => property.holds(state));
      if (property.kind === 'always' && !holds) return this.#violate(property, 'It does not hold in this state.');
      if (holds && property.kind === 'sometimes') this.seen.add(property.name);
      if (holds) this.#awaited.delete(property);
      if (holds) this.decided.add(property.name);
      return [];
    });
    return [...broken, ...this.#leadsTo(state)];
  }

  #leadsTo(state: MachineState): readonly MachineViolation[] {
    // Check time limits first: if one expired before this state was reached, satisfying the property now is too late.
    const late = this.#missed(
      ({ property, sinceMs }) => property.withinMs !== undefined && state.atMs - sinceMs > property.withinMs,
    );
    this.#obligations = this.#obligations.filter(({ property }) => !this.#isMet(property, state));
    const missed = this.#missed(
      ({ property, sinceStep }) =>
        property.withinSteps !== undefined && this.#steps - sinceStep >= property.withinSteps,
    );
    for (const property of this.#properties) {
      if (property.kind !== 'leadsTo' || this.#obligations.some((open) => open.property === property)) continue;
      const due = evaluateProperty(property.name, () => property.when(state)) && !this.#isMet(property, state);
      if (due) this.#obligations = [...this.#obligations, { property, sinceStep: this.#steps, sinceMs: state.atMs }];
    }
    return [...late, ...missed];
  }

  #isMet(property: LeadsToProperty, state: MachineState): boolean {
    const holds = evaluateProperty(property.name, () => property.holds(state));
    if (holds) this.decided.add(property.name);
    return holds;
  }

  #missed(isMissed: (open: Obligation) => boolean): readonly MachineViolation[] {
    return this.#obligations.filter(isMissed).flatMap((open) => this.#violate(open.property, missedBy(open)));
  }

  #violate(property: MachineProperty, message: string): readonly MachineViolation[] {
    this.decided.add(property.name);
    this.#properties = this.#properties.filter((each) => each !== property);
    this.#awaited.delete(property);
    this.#obligations = this.#obligations.filter((open) => open.property !== property);
    return [{ property: property.name, kind: property.kind, message }];
  }
}

const missedBy = ({ property, sinceStep }: Obligation): string => {
  const bound = property.withinMs === undefined ? `${property.withinSteps} steps` : `${property.withinMs} ms`;
  return `It must hold within ${bound} after step ${sinceStep}, but it did not.`;
};

/** Evaluates a property. @throws SynodError `PROPERTY_THREW`, or `PROPERTY_INVALID` for a promise, which would count as true. */
export function evaluateProperty(name: string, ask: () => boolean): boolean {
  let answer: unknown;
  try {
    answer = ask();
  } catch (cause) {
    throw new SynodError(
      'PROPERTY_THREW',
      `The property "${name}" threw "${describeError(cause)}"; it must return true or false.`,
      { cause },
    );
  }
  if (!(answer instanceof Promise)) return Boolean(answer);
  throw new SynodError('PROPERTY_INVALID', `The property "${name}" returned a promise; it must return true or false.`);
}

const KINDS = new Set(['always', 'step', 'sometimes', 'eventually', 'leadsTo']);

/**
 * Validates a list of properties.
 * @throws SynodError `PROPERTY_INVALID`.
 */
export function validateProperties(value: unknown): readonly MachineProperty[] {
  const invalid = (what: string) =>
    new SynodError(
      'PROPERTY_INVALID',
      `${what}; a property is { name, kind, holds }, its kind is one of ${[...KINDS].join(', ')}, and "leadsTo" also needs "when".`,
    );
  if (!Array.isArray(value)) throw invalid('The properties are not a list');
  const names = new Set<string>();
  for (const [index, each] of value.entries()) {
    const {
      name,
      kind,
      holds,
      when,
      about,
      evidence,
      withinMs = 0,
      withinSteps = 0,
    } = (each ?? {}) as Record<string, unknown>;
    if (typeof name !== 'string' || name === '') throw invalid(`Property ${index + 1} has no name`);
    if (!KINDS.has(String(kind))) throw invalid(`Property "${name}" has the unknown kind "${String(kind)}"`);
    if (typeof holds !== 'function') throw invalid(`Property "${name}" has no function "holds"`);
    if (kind === 'leadsTo' && typeof when !== 'function') throw invalid(`Property "${name}" has no function "when"`);
    if (about !== undefined && typeof about !== 'string')
      throw invalid(`"about" of property "${name}" is not a string`);
    if (evidence !== undefined && typeof evidence !== 'function')
      throw invalid(`"evidence" of property "${name}" is not a function`);
    if (!(Number(withinMs) >= 0 && Number(withinSteps) >= 0))
      throw invalid(`The bound of property "${name}" is not a number from 0 up`);
    if (names.has(name)) throw invalid(`Two properties have the name "${name}"`);
    names.add(name);
  }
  return value as readonly MachineProperty[];
}
