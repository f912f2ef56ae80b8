import {
  absoluteTarget,
  asFields,
  asList,
  type ConfigFields,
  findTargetState,
  initialChild,
  isCompound,
  isTruncated,
  type ParsedDefinition,
  type ParsedState,
} from './definition.ts';

/** Whether a config is used for drawing or for inferring transitions. */
export type ConfigPurpose =
  | { readonly for: 'chart' }
  /** Omits actions and invocations, and replaces every guard with `guard`. */
  | { readonly for: 'inference'; readonly guard: () => boolean };

/** A definition as a config for XState's `createMachine`. */
export const toMachineConfig = (definition: ParsedDefinition, purpose: ConfigPurpose): ConfigFields =>
  new Writer(definition, purpose).state(definition.root);

/** The placeholder name for truncated parts. */
const CUT = '[cut]';

class Writer {
  readonly #definition: ParsedDefinition;
  readonly #purpose: ConfigPurpose;

  constructor(definition: ParsedDefinition, purpose: ConfigPurpose) {
    this.#definition = definition;
    this.#purpose = purpose;
  }

  state(state: ParsedState): ConfigFields {
    const { config, id } = state;
    const kind = kindOf(state);
    if (kind === 'history')
      return { id, type: kind, history: config.history === 'deep' ? 'deep' : 'shallow', ...this.#default(state) };
    const chart = this.#purpose.for === 'chart';
    return {
      id,
      ...(kind && { type: kind }),
      ...(isCompound(state) && kind !== 'parallel' && { initial: initialChild(state).key }),
      ...(isCompound(state) && {
        states: Object.fromEntries([...state.states].map(([key, child]) => [key, this.state(child)])),
      }),
      ...descriptionOf(config, state.isCut && 'some of its states were omitted by the sender'),
      ...(chart && { entry: names(config.entry), exit: names(config.exit), tags: asList(config.tags).filter(isText) }),
      on: { ...this.#map(config.on, state), ...(chart ? {} : this.#answers(state)) },
      ...(chart && { invoke: this.#invocations(state) }),
      after: this.#map(config.after, state),
      ...(config.always !== undefined && { always: this.#transitions(config.always, state) }),
      ...(config.onDone !== undefined && isCompound(state) && { onDone: this.#transitions(config.onDone, state) }),
    };
  }

  #default(state: ParsedState): ConfigFields {
    const target = this.#targets(state.config.target, state)[0];
    return target === undefined ? {} : { target };
  }

  #map(map: unknown, state: ParsedState): ConfigFields {
    const entries = Object.entries(asFields(map)).filter(([event]) => event !== '__proto__');
    const cut = isTruncated(map) ? [[CUT, [{ description: 'omitted by the sender' }]] as const] : [];
    return Object.fromEntries([
      ...entries.map(([event, list]) => [event, this.#transitions(list, state)] as const),
      ...cut,
    ]);
  }

  #invocations(state: ParsedState): ConfigFields[] {
    return invocations(state).map(({ id, config }) => ({
      id,
      src: typeof config.src === 'string' ? config.src : 'inline',
      ...Object.fromEntries(
        ANSWERS.filter(({ field }) => config[field] !== undefined).map(({ field }) => [
          field,
          this.#transitions(config[field], state),
        ]),
      ),
    }));
  }

  /** Converts the `onDone`, `onError` and `onSnapshot` of invocations to ordinary event transitions. */
  #answers(state: ParsedState): ConfigFields {
    return Object.fromEntries(
      invocations(state).flatMap(({ id, config }) =>
        ANSWERS.filter(({ field }) => config[field] !== undefined).map(({ field, event }) => [
          `${event}.${id}`,
          this.#transitions(config[field], state),
        ]),
      ),
    );
  }

  #transitions(list: unknown, state: ParsedState): ConfigFields[] {
    return asList(list).map((each) => {
      if (isTruncated(each)) return { description: 'omitted by the sender' };
      const config = typeof each === 'string' ? { target: each } : asFields(each);
      const wanted = asList(config.target).filter(isText);
      const target = this.#targets(wanted, state);
      const isWhole = wanted.every((text) => findTargetState(text, state, this.#definition)?.isWhole);
      const { guard } = config;
      return {
        ...(target.length > 0 && { target }),
        ...(config.reenter === true && { reenter: true }),
        ...(guard !== undefined && guard !== null && { guard: this.#guard(guard) }),
        ...(this.#purpose.for === 'chart' && { actions: names(config.actions) }),
        ...descriptionOf(config, !isWhole && `leads to ${wanted.join(', ')}, which was omitted by the sender`),
      };
    });
  }

  #targets(wanted: unknown, state: ParsedState): string[] {
    return asList(wanted).flatMap((target) => {
      const found = typeof target === 'string' ? findTargetState(target, state, this.#definition) : undefined;
      return found ? [absoluteTarget(found.state, this.#definition)] : [];
    });
  }

  #guard(guard: unknown): unknown {
    return this.#purpose.for === 'chart' ? nameOf(guard) : this.#purpose.guard;
  }
}

const ANSWERS = [
  { field: 'onDone', event: 'xstate.done.actor' },
  { field: 'onError', event: 'xstate.error.actor' },
  { field: 'onSnapshot', event: 'xstate.snapshot' },
] as const;

/** A state's invocations, with XState's default ids filled in. */
const invocations = ({ config, id }: ParsedState) =>
  asList(config.invoke)
    .filter((each) => !isTruncated(each))
    .map(asFields)
    .map((each, index) => ({ id: typeof each.id === 'string' ? each.id : `${index}.${id}`, config: each }));

/** The `src` of each of a machine's invocations, by id. */
export function invokeSources({ ids }: ParsedDefinition): ReadonlyMap<string, string> {
  const all = [...ids.values()].flatMap(invocations);
  return new Map(
    all.flatMap(({ id, config: { src } }) => (isText(src) && !isTruncated(src) ? [[id, src] as const] : [])),
  );
}

function kindOf({ config }: ParsedState): 'parallel' | 'final' | 'history' | undefined {
  const { type, history } = config;
  if (type === 'history' || (typeof history === 'string' && type === undefined) || history === true) return 'history';
  return type === 'parallel' || type === 'final' ? type : undefined;
}

function descriptionOf({ description }: ConfigFields, remark: string | false): ConfigFields {
  const parts = [description, remark].filter(isText);
  return parts.length > 0 ? { description: parts.join('; ') } : {};
}

const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';

const names = (list: unknown): string[] => asList(list).map(nameOf);

/** The name of a serialized action or guard. */
function nameOf(part: unknown): string {
  if (isTruncated(part)) return CUT;
  const { type } = asFields(part);
  return isText(part) ? part : isText(type) ? type : 'inline';
}
