import { assert, checkOptions, checkSupported } from '@synod/statechart/internal';
import { type Property, restrictToRole } from '../define/property.ts';
import type { ClusterConfiguration } from './cluster.ts';
import type { Simulation, SimulationConfiguration, SimulationParameters } from './simulation.ts';
import type { CheckConfiguration, Model, Mutant, Roles, Specification } from './specification.ts';

/** A configuration whose `properties` are optional. They default to those of the specification. */
type Configured<T extends ClusterConfiguration> = Omit<T, 'properties'> & Partial<Pick<T, 'properties'>>;

/**
 * A model as passed to `defineSpecification`. `about` and `expected` are optional. `nodes` defaults to 3, with a
 * range of 1 to 9.
 */
export interface ModelDefinition extends Pick<Model, 'name'>, Partial<Omit<Model, 'name' | 'configure'>> {
  configure(nodes: number): Configured<CheckConfiguration>;
}

/**
 * A simulation as passed to `defineSpecification`. `about` is optional. By default it has 3 nodes (range 1 to 9) and
 * no clients.
 */
export interface SimulationDefinition
  extends Pick<Simulation, 'name'>,
    Partial<Omit<Simulation, 'name' | 'configure'>> {
  configure(run: SimulationParameters): Configured<SimulationConfiguration>;
}

/**
 * A mutant as passed to `defineSpecification`. By default it is checked in the first model, and a violation of any
 * property detects it.
 */
export interface MutantDefinition
  extends Omit<Mutant, 'source' | 'violates'>,
    Partial<Pick<Mutant, 'source' | 'violates'>> {}

/** The argument of `defineSpecification`. Omitted fields have defaults. */
export interface SpecificationDefinition extends Pick<Specification, 'name' | 'roles' | 'cases' | 'charts' | 'lesson'> {
  /** Default: the name. */
  readonly title?: string;
  /** Properties of the models and simulations that name none. Default: those of the roles' protocols. */
  readonly properties?: readonly Property[];
  /** The findings that the models and simulations accept if they name none, such as `time`. */
  readonly accept?: readonly string[];
  readonly models?: readonly ModelDefinition[];
  readonly simulations?: readonly SimulationDefinition[];
  readonly mutants?: readonly MutantDefinition[];
}

const NODES = { default: 3, min: 1, max: 9 } as const;
const NO_CLIENTS = { default: 0, min: 0, max: 0 } as const;

const OPTIONS = 'name title roles properties accept models simulations mutants cases charts lesson';
const MODEL_OPTIONS = 'name about nodes expected configure';
const SIMULATION_OPTIONS = 'name about nodes clients swarm live configure';

/** Defines a specification. Throws an `AssertionError` when it is inconsistent. */
export function defineSpecification(definition: SpecificationDefinition): Specification {
  checkOptions('defineSpecification', definition, OPTIONS);
  const {
    properties = propertiesOf(definition.roles),
    accept,
    models = [],
    simulations = [],
    mutants = [],
    lesson,
    ...rest
  } = definition;
  for (const model of models) checkOptions('A model', model, MODEL_OPTIONS);
  for (const each of simulations) checkOptions('A simulation', each, SIMULATION_OPTIONS);
  for (const mutant of mutants)
    checkOptions('A mutant', mutant, 'name mistake source role mutate violates check simulate');
  const withProperties = <T extends ClusterConfiguration>(given: Configured<T>) =>
    ({ ...(accept && { accept }), ...given, properties: given.properties ?? properties }) as unknown as T;
  const [first] = models;
  const names = properties.map(({ name }) => name);
  const specification: Specification = {
    title: definition.name,
    ...rest,
    ...(lesson && { lesson: { properties, ...lesson } }),
    models: models.map((model) => ({
      about: '',
      nodes: NODES,
      expected: [],
      ...model,
      configure: (nodes) => withProperties<CheckConfiguration>(model.configure(nodes)),
    })),
    simulations: simulations.map((simulation) => ({
      about: '',
      nodes: NODES,
      clients: NO_CLIENTS,
      ...simulation,
      configure: (size) => withProperties<SimulationConfiguration>(simulation.configure(size)),
    })),
    mutants: mutants.map((mutant) => ({
      source: '',
      violates: names,
      ...(first && !mutant.simulate && { check: { model: first.name } }),
      ...mutant,
    })),
  };
  verify(specification);
  return specification;
}

/** Collects the properties of all protocols, each restricted to the actors of its role. */
const propertiesOf = (roles: Roles): readonly Property[] =>
  Object.entries(roles).flatMap(([role, protocol]) =>
    protocol.properties.map((property) => restrictToRole(role, property)),
  );

function verify({ name, roles, models, simulations, mutants, cases = {}, charts = {} }: Specification): void {
  for (const chart of Object.values(charts)) checkSupported(chart);
  assert(Object.keys(roles).length > 0, `${name}: a specification needs at least one role`);
  for (const list of [models, simulations, mutants]) {
    const names = list.map((item) => item.name);
    for (const each of names)
      assert(/^[a-z][a-z0-9-]*$/.test(each), `${name}: "${each}" must be lower-case with dashes`);
    assert(new Set(names).size === names.length, `${name}: two of ${names.join(', ')} have the same name`);
  }
  for (const role of Object.keys(cases)) assert(role in roles, `${name}: there are cases of an unknown role "${role}"`);
  for (const mutant of mutants) verifyMutant(mutant, { name, roles, models, simulations });
}

function verifyMutant(
  { name: mutant, role, check, simulate }: Mutant,
  { name, roles, models, simulations }: Pick<Specification, 'name' | 'roles' | 'models' | 'simulations'>,
): void {
  assert(role in roles, `${name}: mutant "${mutant}" is of role "${role}", which does not exist`);
  assert(check !== undefined || simulate !== undefined, `${name}: mutant "${mutant}" needs "check" or "simulate"`);
  if (check)
    assert(
      models.some((model) => model.name === check.model),
      `${name}: no model "${check.model}"`,
    );
  if (simulate)
    assert(
      simulations.some((each) => each.name === simulate.simulation),
      `${name}: no "${simulate.simulation}"`,
    );
}
