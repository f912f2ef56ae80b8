import { type CheckConfiguration, type Specification, SynodError } from '@synod/protocol';
import {
  type FaultOptions,
  LINEARIZABILITY,
  NO_WARNINGS,
  withFaults,
  withMutant,
} from '@synod/protocol/internal/verify';
import { checkOptions } from '@synod/statechart/internal';
import { checkUntil } from './check.ts';
import { configurationOfSearch } from './draws.ts';
import type { CheckOptions } from './options.ts';
import { ASSERTIONS, type CheckResult, type PropertyResult } from './result.ts';

/** The search that found a counterexample. */
export interface RecheckOptions extends Pick<CheckOptions, 'order' | 'seed' | 'maxDepth' | 'symmetry' | 'reduction'> {
  readonly model: string;
  readonly nodes: number;
  readonly faults?: FaultOptions;
  readonly mutant?: string;
  readonly property: string;
  /** The `draw` of the counterexample. */
  readonly draw?: number;
  /** A breadth-first search covers at least all runs of this many steps. */
  readonly minSteps?: number;
  /** The search takes at least this many steps in all, unless it is complete earlier. Default 500,000. */
  readonly minStates?: number;
}

/** The result of `recheck`. */
export interface RecheckResult {
  /** The violation and the steps that lead to it. Undefined if the search found none. */
  readonly violation: string | undefined;
  /** The extent of the search, in one sentence. */
  readonly covered: string;
}

const MIN_STATES = 500_000;
const OPTIONS = 'draw faults maxDepth minStates minSteps model mutant nodes order property reduction seed symmetry';

/**
 * Searches a model again for a violation of one property, or for a machine that throws. Tests from
 * `synod replay --as-test` call it. They do not repeat the saved steps, because a fix may make those impossible.
 * @throws SynodError `NOTHING_RECHECKED` if the search cannot judge the property, and the errors of `check`.
 */
export async function recheck(specification: Specification, options: RecheckOptions): Promise<RecheckResult> {
  checkOptions('recheck', options, OPTIONS);
  const {
    model,
    nodes,
    faults = {},
    mutant,
    property,
    draw,
    minSteps = 0,
    minStates = MIN_STATES,
    ...search
  } = options;
  const whole = withFaults(named(specification.models, 'model', model).configure(nodes), faults);
  const { roles } =
    mutant === undefined ? specification : withMutant(specification, named(specification.mutants, 'mutant', mutant));
  const result = await checkUntil(
    withOnly(property, configurationOfSearch(whole, { draw, strict: property === NO_WARNINGS.name })),
    roles,
    // A mutant may react to messages that the original machine ignores forever.
    { ...search, ...(mutant !== undefined && { reduction: false }), stopAtFirst: true, maxSeconds: Infinity },
    // The initial state has depth 1, and the deepest states are not yet explored.
    ({ states, depth }) => states >= Math.max(minStates, MIN_STATES) && depth > minSteps + 1,
  );
  const fixed = result.fixed ? ', for one draw of the random numbers and the time' : '';
  const covered = `"${property}" in model ${model} with ${nodes} node${nodes === 1 ? '' : 's'}: ${describeExtent(result, search.order)}${fixed}.`;
  const violated = result.properties.find(({ verdict }) => verdict === 'violated');
  if (violated) return { violation: describeViolation(violated), covered };
  const { verdict, kind, message } = named(result.properties, 'property', property);
  if (verdict === 'unknown' && (message || result.stopped === 'memory' || kind === 'sometimes'))
    throw nothingRechecked(`"${property}" was not judged: ${message ?? 'the search ended too early'}`);
  return { violation: undefined, covered };
}

/** Removes the other properties, so that another bug neither ends the search nor fails the test. */
function withOnly(name: string, { object, ...configuration }: CheckConfiguration): CheckConfiguration {
  if (object && name === LINEARIZABILITY.name) return { ...configuration, object, properties: [] };
  return {
    ...configuration,
    properties: name === ASSERTIONS ? [] : [named(configuration.properties, 'property', name)],
  };
}

function named<T extends { readonly name: string }>(all: readonly T[], what: string, name: string): T {
  const found = all.find((each) => each.name === name);
  if (found) return found;
  throw nothingRechecked(`The specification no longer has the ${what} "${name}"`);
}

const nothingRechecked = (why: string): SynodError =>
  new SynodError('NOTHING_RECHECKED', `${why}; correct the test or the specification.`);

function describeExtent({ complete, distinct, depth, stopped }: CheckResult, order = 'breadth'): string {
  const states = `${distinct.toLocaleString('en')} states`;
  if (complete) return `all ${states}`;
  if (stopped === 'violation') return `${states}, until the first violation`;
  return `${states}, which are not all${order === 'breadth' ? `, with every run of up to ${depth - 2} steps` : ''}`;
}

function describeViolation({ name, message, trace }: PropertyResult): string {
  const steps = trace?.steps.map(({ text }, at) => `${at + 1}. ${text}`) ?? [];
  return [`${name} is violated: ${message}.`, ...steps].join('\n');
}
