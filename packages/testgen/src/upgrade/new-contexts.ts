import { canonical, isObject, isPlainObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import { ArgumentSchemas, fieldPathsOf, withDefaults } from '@synod/statechart/internal/host';
import fc from 'fast-check';
import type { AnyStateMachine } from 'xstate';
import { createPayloads } from '../payloads/create.ts';
import type { PayloadOptions } from '../payloads/options.ts';
import { isStandardSchema, schemaArbitrary } from '../payloads/schema/standard.ts';
import { distinctByValue, simplestFirst } from '../values/identity.ts';
import { entryOf } from '../values/memoize.ts';
import { declaredPathsOf, EACH, FieldIndex, type Fields, nameOf, ownerOf } from './field-paths.ts';
import { tolerantSubjectOf, unlessRefused } from './generated.ts';

/** So many inputs are drawn from a schema. The few simplest ones would lack its optional fields and its items. */
const DRAWS = 300;

const UNKNOWN = 'a field that no machine names';

const DATA = 'a value of the input';

type Presence = 'always' | 'maybe undefined' | 'maybe missing';

/** Copies a value, and changes each plain object in it. */
function withObjects(value: unknown, change: (fields: Fields) => Fields, ancestors: readonly unknown[] = []): unknown {
  if (ancestors.includes(value)) return value;
  const copy = (part: unknown) => withObjects(part, change, [...ancestors, value]);
  if (Array.isArray(value)) return value.map(copy);
  if (!isPlainObject(value)) return value;
  return change(Object.fromEntries(Object.entries(value).map(([key, part]) => [key, copy(part)])));
}

/** Copies an input, with `DATA` in place of each text. */
const withDataAsTexts = (input: unknown): unknown =>
  unlessThrown(() => JSON.parse(JSON.stringify(input, (_, value) => (typeof value === 'string' ? DATA : value))));

/** Declares as records the objects that have `DATA` in a key. Their other keys are fields. */
function recordPathsIn({ paths }: FieldIndex): string[] {
  const owners = new Set([...paths].filter((path) => nameOf(path).includes(DATA)).map(ownerOf));
  const fixed = [...paths].filter((path) => owners.has(ownerOf(path)) && !path.includes(DATA));
  return [...[...owners].map((owner) => owner + EACH), ...fixed];
}

/** The contexts with which a machine begins, for given and generated inputs. */
export class NewContexts {
  /** Whether `schemas.input` tells which inputs are possible. */
  readonly hasSchema: boolean;
  /** A few inputs of the schema, whose contexts together have each field. */
  readonly fullInputs: readonly unknown[];
  /** The paths of those fields. */
  readonly declared: ReadonlySet<string>;
  readonly all: FieldIndex;
  /** The inputs of the options, or some that are drawn from them. */
  readonly given: readonly unknown[];
  /** The owners that take over any top-level field of the input, as `note.` does in `{ note: input }`. */
  readonly spreads: readonly string[];
  /** The contexts for the given inputs. */
  readonly real: readonly Fields[];
  /** A context with the fields that it has for any input. Undefined if no input starts the machine. */
  readonly sample: object | undefined;
  /** Returns what a host passes to the machine for an input. Throws if the schema refuses it. */
  readonly inputFor: (input: unknown) => unknown;
  readonly #contextFor: (input: unknown) => unknown;
  readonly #unparsedContextFor: (input: unknown) => unknown;
  readonly #inputs: readonly unknown[];
  readonly #withUnknown: FieldIndex;
  readonly #without = new Map<string, FieldIndex>();
  readonly #presence = new Map<string, Presence>();

  constructor(machine: AnyStateMachine, { inputs }: PayloadOptions, isChild = false) {
    const subject = tolerantSubjectOf(machine);
    const schema: unknown = Object(machine.schemas).input;
    const arbitrary = isStandardSchema(schema) && unlessThrown(() => schemaArbitrary(schema, EACH));
    const drawn = arbitrary ? simplestFirst(distinctByValue(fc.sample(arbitrary, { seed: 1, numRuns: DRAWS }))) : [];
    const generated = unlessThrown(() => createPayloads(machine).inputs) ?? [{}];
    const given = Array.isArray(inputs) ? inputs : inputs ? createPayloads(machine, { inputs }).inputs : [];
    const schemas = ArgumentSchemas.of(machine, { code: 'PAYLOAD_REFUSED' });
    const parse = (input: unknown) => schemas?.parseInput('the machine', input);
    this.given = given;
    this.#inputs = [...given, ...generated, ...drawn];
    this.hasSchema = isStandardSchema(schema) && this.#inputs.some((input) => unlessThrown(() => [parse(input)]));
    this.inputFor = (input) => (this.hasSchema ? parse(input) : input);
    this.#unparsedContextFor = (input) => unlessRefused(() => subject.start(input))?.context;
    this.#contextFor = (input) =>
      unlessThrown(() => {
        const parsed = this.inputFor(input);
        // A child gets its input without the defaults of its schema.
        return this.#unparsedContextFor(isChild ? input : parsed);
      });
    const ofDrawn = drawn.map(this.#contextFor);
    const records = recordPathsIn(new FieldIndex(this.#contextsFor([...given, ...generated].map(withDataAsTexts))));
    this.declared = declaredPathsOf(ofDrawn, records).union(new Set(records));
    const ofSchema = new FieldIndex([], this.declared);
    this.fullInputs = drawn.filter((_, at) => {
      const { size } = ofSchema.paths;
      ofSchema.add(ofDrawn[at]);
      return ofSchema.paths.size > size;
    });
    this.real = this.#contextsFor(given);
    const ofMadeUp = [...this.#contextsFor(generated), ...ofDrawn.filter(isObject)];
    this.all = new FieldIndex([...this.real, ...ofMadeUp], this.declared);
    const some = [...given, ...generated, ...this.fullInputs];
    this.#withUnknown = this.#indexFor(
      some.map((input) => input ?? {}),
      (fields) => ({ ...fields, [UNKNOWN]: 1 }),
    );
    const { paths } = new FieldIndex(this.#contextsFor(some.map((input) => ({ ...Object(input), [UNKNOWN]: 1 }))));
    this.spreads = [...paths].filter((path) => nameOf(path) === UNKNOWN).map(ownerOf);
    // A spread would give the old and the new machine the same fields for a given input.
    const samples: object[] = [
      ...(this.isOpenAt('') ? [] : this.real),
      ...this.#contextsFor([...generated, ...this.fullInputs]),
    ];
    this.sample = samples.length > 0 ? samples.reduce((all, each) => withDefaults(all, each) as object) : undefined;
  }

  /** The paths in `sample`, without those that have data as a key. */
  get samplePaths(): string[] {
    return fieldPathsOf(this.sample).filter((path) => this.all.paths.has(path));
  }

  /** Whether an object takes over any field of the input, as `{ ...input }` does. */
  isOpenAt(owner: string): boolean {
    return this.#withUnknown.paths.has(owner + UNKNOWN);
  }

  /** Whether a spread still takes a field that only the input gave to the `former` machine. The given inputs decide. */
  mayTakeOver(path: string, former: NewContexts): boolean {
    if (this.hasSchema || !this.isOpenAt(ownerOf(path))) return false;
    if (this.real.length > 0 && !new FieldIndex(this.real).paths.has(path)) return false;
    const without = ({ [nameOf(path)]: _, ...others }: Fields) => others;
    const contexts = (former.hasSchema ? former.fullInputs : former.#inputs).map((input) =>
      unlessThrown(() => former.#unparsedContextFor(withObjects(former.inputFor(input), without))),
    );
    return contexts.some(isObject) && new FieldIndex(contexts).valuesAt(path).every((value) => value === undefined);
  }

  /** Whether each object at its place has a field. Without a schema, the given inputs decide on its value. */
  presenceOf(path: string): Presence {
    return entryOf(this.#presence, path, () => {
      const isIn = ({ objects }: FieldIndex) =>
        objects.get(ownerOf(path))?.every((each) => nameOf(path) in each) ?? true;
      if (!this.all.paths.has(path) || !isIn(this.all) || !isIn(this.#withoutInputField(path))) return 'maybe missing';
      const real = this.hasSchema ? [] : new FieldIndex(this.real).valuesAt(path);
      const values =
        real.length > 0 ? real : [this.all, this.#withoutInputField(path)].flatMap((each) => each.valuesAt(path));
      return values.includes(undefined) ? 'maybe undefined' : 'always';
    });
  }

  /** Whether a field has no single default: its value varies even among the inputs that lack it. */
  isVarying(path: string): boolean {
    return (
      new Set(
        this.#withoutInputField(path)
          .valuesAt(path)
          .map((each) => canonical(each)),
      ).size > 1
    );
  }

  #withoutInputField(path: string): FieldIndex {
    const name = nameOf(path);
    return entryOf(this.#without, name, () =>
      this.#indexFor([{}, ...this.#inputs], ({ [name]: _, ...others }) => others),
    );
  }

  #indexFor(inputs: readonly unknown[], change: (fields: Fields) => Fields): FieldIndex {
    return new FieldIndex(this.#contextsFor(inputs.map((input) => withObjects(input, change))), this.declared);
  }

  #contextsFor(inputs: readonly unknown[]): Fields[] {
    return inputs.map(this.#contextFor).filter(isObject);
  }
}
