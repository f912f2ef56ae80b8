import { SynodError } from '@synod/protocol';
import { checkOptions, describeError, isPromise } from '@synod/statechart/internal';
import type { RunEnd } from './explain.ts';
import type { LeadsToProperty, MachineProperty, MachineViolation } from './property.ts';
import { UnknownStateError } from './state-names.ts';
import { MachineView } from './view.ts';

/** The `eventually` and `leadsTo` properties that must still hold, with the steps counted towards `withinSteps`. */
export type AwaitedProperties = ReadonlyMap<MachineProperty, number>;

/** The data of a run, besides its last step, that the evaluation of properties needs. */
interface JudgedRun {
  readonly awaited: AwaitedProperties;
  /** Whether the last step only marks a deadline or is an ignored event, so it does not count towards `withinSteps`. */
  readonly isIdle?: boolean;
  /** Whether the `withinMs` of an awaited property has passed. */
  isOverdue(property: LeadsToProperty): boolean;
  onSatisfied(property: MachineProperty): void;
}

export interface Judgement {
  readonly awaited: AwaitedProperties;
  readonly violations: readonly MachineViolation[];
}

/** Evaluates properties after a step, or at the start. `check`, `sim` and `property` all use it. */
export function judgeProperties(
  properties: readonly MachineProperty[],
  { after, step }: RunEnd,
  run: JudgedRun,
): Judgement {
  const awaited = new Map<MachineProperty, number>();
  const violations: MachineViolation[] = [];
  for (const property of properties) {
    const ask = (predicate: () => boolean) => evaluateProperty(property.name, predicate);
    const violate = (message: string) => violations.push({ property: property.name, kind: property.kind, message });
    if (!step) evaluateProperty(property.name, () => MachineView.assertComparedNames(property, after));
    if (property.kind === 'step') {
      if (!step) continue;
      if (ask(() => property.holds(step.before, after, step.stimulus))) run.onSatisfied(property);
      else violate('The last step violates it.');
      continue;
    }
    const steps = run.awaited.get(property);
    if (steps === undefined && property.kind === 'eventually' && step) continue;
    if (steps === undefined && property.kind === 'leadsTo' && !ask(() => property.when(after))) continue;
    if (property.kind === 'leadsTo' && run.isOverdue(property))
      violate(`It did not hold within ${property.withinMs} ms.`);
    else if (ask(() => property.holds(after))) run.onSatisfied(property);
    else if (property.kind === 'always') violate('It does not hold in the last state.');
    else if (property.kind === 'eventually') awaited.set(property, 0);
    else if (property.kind === 'leadsTo') {
      const { withinSteps } = property;
      const count = steps === undefined || withinSteps === undefined ? 0 : steps + Number(!run.isIdle);
      if (count >= (withinSteps ?? Infinity)) violate(`It did not hold within ${withinSteps} steps.`);
      else awaited.set(property, count);
    }
  }
  return { awaited: awaited.size + run.awaited.size === 0 ? run.awaited : awaited, violations };
}

/**
 * Follows the properties along one run with concrete times.
 * A violated property is reported once and then no longer evaluated.
 */
export class MachinePropertyMonitor {
  /** Names of the properties that this run has satisfied or violated at least once. */
  readonly decided = new Set<string>();
  #properties: readonly MachineProperty[];
  #awaited: AwaitedProperties = new Map();
  /** The last time at which each awaited property may come true. */
  #deadlines = new Map<MachineProperty, number>();

  constructor(properties: readonly MachineProperty[]) {
    this.#properties = properties;
  }

  /** Returns the violations at the start, or after a step. */
  judge(end: RunEnd, atMs: number): readonly MachineViolation[] {
    const { awaited, violations } = judgeProperties(this.#properties, end, {
      awaited: this.#awaited,
      isOverdue: (property) => atMs > (this.#deadlines.get(property) ?? Infinity),
      onSatisfied: ({ name }) => this.decided.add(name),
    });
    const deadlineOf = (property: MachineProperty) =>
      this.#deadlines.get(property) ??
      (property.kind === 'leadsTo' ? atMs + Number(property.withinMs ?? Infinity) : Infinity);
    this.#deadlines = new Map([...awaited.keys()].map((property) => [property, deadlineOf(property)]));
    this.#awaited = awaited;
    return this.#retire(violations);
  }

  /** Reports all pending properties as violated. Call it when no further step is possible. */
  end(): readonly MachineViolation[] {
    const violations = [...this.#awaited.keys()].map(({ name, kind }) => ({
      property: name,
      kind,
      message: `${kind === 'leadsTo' ? 'It is due' : 'It never held'}, and the run has ended: no further step is possible.`,
    }));
    this.#awaited = new Map();
    return this.#retire(violations);
  }

  /** Names of the properties that are still pending. */
  get undecided(): readonly string[] {
    return [...this.#awaited.keys()].map(({ name }) => name);
  }

  /** The earliest deadline of the pending properties, or infinity. */
  get deadlineMs(): number {
    return Math.min(...this.#deadlines.values());
  }

  #retire(violations: readonly MachineViolation[]): readonly MachineViolation[] {
    for (const { property } of violations) {
      this.decided.add(property);
      this.#properties = this.#properties.filter(({ name }) => name !== property);
    }
    return violations;
  }
}

/**
 * Evaluates a property.
 * @throws SynodError `PROPERTY_THREW`, `PROPERTY_UNKNOWN_STATE`, or `PROPERTY_INVALID` for a promise,
 * which would count as true.
 */
export function evaluateProperty(name: string, ask: () => unknown): boolean {
  let answer: unknown;
  try {
    answer = ask();
  } catch (cause) {
    if (cause instanceof UnknownStateError)
      throw new SynodError('PROPERTY_UNKNOWN_STATE', `The property "${name}" ${cause.message}`, {
        cause,
      });
    throw new SynodError(
      'PROPERTY_THREW',
      `The property "${name}" threw "${describeError(cause)}"; it must return true or false.`,
      { cause },
    );
  }
  if (!isPromise(answer)) return Boolean(answer);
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
    checkOptions('A property', each as MachineProperty, 'name kind holds when about evidence withinMs withinSteps');
    const fields: Record<string, unknown> = each ?? {};
    const { name, kind, holds, when, about, evidence, withinMs = 0, withinSteps = 0 } = fields;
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
