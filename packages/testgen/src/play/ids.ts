import { SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import type { Implementation } from '../steps/implementation.ts';
import type { Expectation, Stimulus } from '../steps/test-case.ts';
import { DerivedCredential } from '../values/derived-credential.ts';
import { isError, matches } from '../values/equality.ts';
import { maskIgnoredValues } from '../values/instance.ts';
import { ExpectationChecker } from './compare.ts';
import {
  dataOfExpectation,
  entriesOf,
  hasParts,
  type Id,
  IdFields,
  isId,
  isKeyed,
  keyOfId,
  type ValuePath,
} from './id-fields.ts';
import { describeBindings, describeGuesses, nameOf, withModelIds } from './id-texts.ts';
import { type Binding, splitTie, type Tie, tieOf } from './id-ties.ts';

/** A value of the model beside that of the system. */
interface Pair {
  readonly expected: unknown;
  readonly actual: unknown;
  readonly path: ValuePath;
  /** The expected values that contain this one. */
  readonly around: readonly unknown[];
}

type IdOptions = Pick<Implementation, 'idFields' | 'unknownId'>;

/** Above the ids of a test database, and within a 32-bit column. */
const FIRST_INVENTED = 2_000_000_000;
const SAMPLE_UUID = '00000000-0000-4000-8000-000000000000';

/**
 * An immutable one-to-one relation between the ids of a model and those of a system.
 * Private methods change only new copies.
 */
export class IdBindings {
  readonly fields: IdFields;
  readonly #options: IdOptions;
  #byModel = new Map<string, Binding>();
  #bySystem = new Map<string, Binding>();
  /** The ids that the system gave to a second thing in the last `match`. */
  readonly #reused = new Set<string>();
  /** For each error in the last `match`, the expected message. */
  readonly #messages = new Map<Error, string>();
  /** The bindings that the last `match` took from Sets and keys. */
  #unordered: Binding[] = [];
  #ties: readonly Tie[] = [];
  #sentGuesses: readonly Binding[] = [];

  /** @throws SynodError `ADAPTER_INCOMPLETE` if `idFields` is invalid. */
  constructor(options: IdOptions, fields = new IdFields(options.idFields)) {
    this.#options = options;
    this.fields = fields;
  }

  /** Equal for equal bindings. */
  get key(): string {
    const ties = this.#ties.map((tie) => new Set(tie.map(({ model }) => model)));
    return canonical(new Set([...ties, ...[...this.#bySystem].map(([key, { model }]) => `${key}\n${model}`)]));
  }

  has(id: Id, kind: string): boolean {
    return this.#byModel.has(keyOfId(id, kind));
  }

  /** Without its id, a step would miss a record that exists, and the system would get the blame. */
  assertShown(context: unknown, stimulus: Stimulus, where: () => string): void {
    const unbound = this.fields.inStimulus(stimulus).filter(({ id, kind }) => !this.has(id, kind));
    const inContext = unbound.length > 0 ? this.fields.inContext({ context }) : [];
    const held = inContext.find(({ key }) => unbound.some((each) => each.key === key));
    if (!held) return;
    throw new SynodError(
      'ADAPTER_INCOMPLETE',
      `${where()}: the model holds the id ${nameOf(held.id)}, but the system has not shown its own. Return it from "send" and "expectedResult", or from "observe", in a field that "idFields" names.`,
    );
  }

  /** Gives a stimulus the system's ids. An unbound id becomes one that the system has not made. */
  substitute(given: Stimulus): { readonly stimulus: Stimulus; readonly ids: IdBindings } {
    if (this.fields.isEmpty) return { stimulus: given, ids: this };
    const ids = this.#copy();
    return { stimulus: this.fields.mapStimulus(given, (id, kind) => ids.#send(id, kind)), ids };
  }

  /** Gives an expectation the system's ids, for `observe` and for assertions. */
  forSystem(expected: Expectation): Expectation {
    if (this.fields.isEmpty) return expected;
    const ids = this.#copy();
    return { ...expected, ...this.fields.map(dataOfExpectation(expected), [], (id, kind) => ids.#toSystem(id, kind)) };
  }

  /**
   * Binds the new ids that stand at the same places, and gives `actual` the model's ids.
   * Keep `ids` only if the values then agree.
   */
  match<T>(
    expected: unknown,
    actual: T,
    path: ValuePath,
    fits = (value: T) => matches(expected, value),
  ): { readonly actual: T; readonly ids: IdBindings } {
    if (this.fields.isEmpty) return { actual, ids: this };
    const pair = { expected, actual, path, around: [] };
    let ids = this.#copy();
    let translated = ids.#match(pair);
    if (this.#ties.length > 0 && !fits(translated as T)) {
      const other = this.#copy();
      const untied = other.#untie(pair);
      if (fits(untied as T)) [ids, translated] = [other, untied];
    }
    const fresh = ids.#unordered.filter((each) => !tieOf(this.#ties, each, 'model'));
    const ties = [...ids.#ties, fresh].filter((tie) => tie.length > 1);
    ids.#ties = ties.flatMap((tie) => splitTie(tie, this.fields, maskIgnoredValues(expected, translated), path));
    return { actual: translated as T, ids };
  }

  /** Gives the message of an error the model's ids, as far as it contains `expected`. */
  translateMessage(expected: string, { message }: Error): string {
    return withModelIds(String(expected), String(message), [...this.#byModel.values()]);
  }

  /** Like `match`. `expected` must have the whole context. */
  matchObservation(expected: Expectation, observed: Expectation): { actual: Expectation; ids: IdBindings } {
    if (this.fields.isEmpty) return { actual: observed, ids: this };
    const fits = ({ actors, ...rest }: Expectation) =>
      new ExpectationChecker().judge(expected, expected.actors && actors ? { ...rest, actors } : rest).length === 0;
    const { actual, ids } = this.match(expected, dataOfExpectation(observed), [], fits);
    return { actual: { ...observed, ...actual }, ids };
  }

  /** Returns a line for a failure's message, or empty text. Of many ids, it prefers those that occur in `message`. */
  describe(message = ''): string {
    if (this.#byModel.size === 0) return '';
    const guesses = describeGuesses([...this.#sentGuesses, ...this.#ties.flat()]);
    return `\n  [${[...this.#reused, ...guesses, describeBindings([...this.#byModel.values()], message)].join('; ')}]`;
  }

  /** Pairs the tied ids anew, each within its tie. */
  #untie(pair: Pair): unknown {
    for (const { kind, model, system } of this.#ties.flat()) {
      this.#byModel.delete(keyOfId(model, kind));
      this.#bySystem.delete(keyOfId(system, kind));
    }
    const actual = this.#match(pair);
    this.#ties = this.#ties.map((tie) => {
      const free = tie.filter(({ system, kind }) => !this.#bySystem.has(keyOfId(system, kind)));
      return tie.map(
        ({ model, kind }) =>
          this.#byModel.get(keyOfId(model, kind)) ?? this.#add({ ...(free.shift() as Binding), model }),
      );
    });
    return actual;
  }

  /** An id that the system has received keeps its pairing. */
  #send(model: Id, kind: string): Id {
    const isSent = (each: Binding) => keyOfId(each.model, each.kind) === keyOfId(model, kind);
    this.#sentGuesses = [...this.#sentGuesses, ...this.#ties.flat().filter(isSent)];
    this.#ties = this.#ties.map((tie) => tie.filter((each) => !isSent(each))).filter((tie) => tie.length > 1);
    return this.#toSystem(model, kind);
  }

  #copy(): IdBindings {
    const copy = new IdBindings(this.#options, this.fields);
    copy.#byModel = new Map(this.#byModel);
    copy.#bySystem = new Map(this.#bySystem);
    copy.#ties = this.#ties;
    copy.#sentGuesses = this.#sentGuesses;
    return copy;
  }

  #add(binding: Binding): Binding {
    this.#byModel.set(keyOfId(binding.model, binding.kind), binding);
    this.#bySystem.set(keyOfId(binding.system, binding.kind), binding);
    return binding;
  }

  #toSystem(model: Id, kind: string): Id {
    const { system, origin } = this.#byModel.get(keyOfId(model, kind)) ?? this.#invent(model, kind);
    return origin === 'key' && typeof model === 'number' && `${Number(system)}` === system ? Number(system) : system;
  }

  #invent(model: Id, kind: string): Binding {
    const seen = [...this.#byModel.values()].find((each) => each.kind === kind && each.origin !== 'invented');
    const isNumeric = seen?.origin === 'key' && typeof model === 'number' && /^\d+$/.test(`${seen.system}`);
    const sample = isNumeric ? model : (seen?.system ?? (Number.isNaN(Number(model)) ? SAMPLE_UUID : model));
    let serial = FIRST_INVENTED + this.#bySystem.size;
    while (this.#bySystem.has(keyOfId(idLike(sample, serial), kind))) serial++;
    const system = this.#options.unknownId?.(serial, kind) ?? idLike(sample, serial);
    return this.#add({ kind, model, system, origin: 'invented' });
  }

  #match(pair: Pair): unknown {
    // Sets and keys have no order, so all other places bind their ids first.
    const later: (() => void)[] = [];
    this.#bindAll(pair, later);
    const ordered = this.#bySystem.size;
    for (const bind of later) bind();
    this.#unordered = later.length > 0 ? [...this.#bySystem.values()].slice(ordered) : [];
    return this.fields.map(
      pair.actual,
      pair.path,
      (id, kind) => this.#bySystem.get(keyOfId(id, kind))?.model ?? `<system id ${id}>`,
      (error) => this.translateMessage(this.#messages.get(error) ?? '', error),
    );
  }

  #bindAll(pair: Pair, later: (() => void)[]): void {
    const { actual, path } = pair;
    const expected = pair.expected instanceof DerivedCredential ? pair.expected.label : pair.expected;
    const kind = this.fields.kindAt(path);
    if (kind !== undefined && isId(expected) && isId(actual))
      this.#bind({ kind, model: expected, system: actual, origin: 'value' });
    if (!hasParts(expected) || !hasParts(actual) || pair.around.includes(expected)) return;
    if (isError(expected) && isError(actual)) this.#messages.set(actual, expected.message);
    const around = [...pair.around, expected];
    const isItem = Array.isArray(pair.around.at(-1));
    if (isSet(expected) && isSet(actual)) {
      const alone = (items: Set<unknown>) => [...items].map((item) => [item]);
      later.push(() => this.#bindUnordered(alone(expected), alone(actual), { path, around }));
    } else if (kind !== undefined && !isItem && isKeyed(expected) && isKeyed(actual)) {
      later.push(() => this.#bindKeyed(expected, actual, kind, { path, around }, later));
    } else {
      const parts = new Map(entriesOf(actual));
      for (const [key, part] of entriesOf(expected)) {
        const inner = Array.isArray(expected) ? path : [...path, String(key)];
        this.#bindAll({ expected: part, actual: parts.get(key), path: inner, around }, later);
      }
    }
  }

  /** Pairs each new key with the first new key of the system that has an equal value, or else with the first one. */
  #bindKeyed(expected: object, actual: object, kind: string, at: Place, later: (() => void)[]): void {
    const origin = isMap(expected) ? 'value' : 'key';
    const idEntries = (of: object) => entriesOf(of).filter((entry): entry is [Id, unknown] => isId(entry[0]));
    const entries = idEntries(actual);
    const modelOf = (system: Id) => this.#bySystem.get(keyOfId(system, kind))?.model.toString();
    const known = new Map(entries.map((entry) => [modelOf(entry[0]), entry]));
    for (const [model, part] of idEntries(expected)) {
      const pairWith = (other: unknown) => ({ ...at, expected: part, actual: other, path: [...at.path, `${model}`] });
      let entry = known.get(`${model}`);
      if (!entry) {
        const free = entries.filter(([system]) => [undefined, `${model}`].includes(modelOf(system)));
        entry = free.find(([system, other]) => this.#fits(pairWith(other), { kind, model, system, origin })) ?? free[0];
      }
      if (!entry) continue;
      this.#bind({ kind, model, system: entry[0], origin });
      this.#bindAll(pairWith(entry[1]), later);
    }
  }

  #bindUnordered(items: readonly unknown[], others: unknown[], at: Place): void {
    for (const expected of items) {
      const index = others.findIndex((actual) => this.#fits({ ...at, expected, actual }));
      if (index >= 0) this.#match({ ...at, expected, actual: others.splice(index, 1)[0] });
    }
  }

  #fits(pair: Pair, assumed?: Binding): boolean {
    const trial = this.#copy();
    if (assumed) trial.#bind(assumed);
    if (assumed && !trial.has(assumed.model, assumed.kind)) return false;
    return matches(pair.expected, trial.#match(pair));
  }

  #bind(binding: Binding): void {
    const { kind, model, system, origin } = binding;
    const known = this.#byModel.get(keyOfId(model, kind));
    const owner = this.#bySystem.get(keyOfId(system, kind));
    if (known && known.origin !== 'invented') {
      if (known === owner && origin === 'value') this.#add(binding);
    } else if (!owner) {
      if (tieOf(this.#ties, binding, 'model') === tieOf(this.#ties, binding, 'system')) this.#add(binding);
    } else if (owner !== known)
      this.#reused.add(
        `the system uses the id ${nameOf(system)} for both ${nameOf(owner.model, kind)} and ${nameOf(model, kind)}`,
      );
  }
}

type Place = Pick<Pair, 'path' | 'around'>;

/** Returns an id in the format of another. Long random ids, such as UUIDs, keep their length. */
function idLike(sample: Id, serial: number): Id {
  if (typeof sample === 'string') return sample.replace(/[\da-z]{10}$|\d{0,9}$/i, `${serial}`);
  return typeof sample === 'bigint' ? BigInt(serial) : serial;
}
