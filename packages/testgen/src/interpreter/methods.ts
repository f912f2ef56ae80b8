import { Created } from './created.ts';
import { type Call, callNative, callUnseen, listOf } from './effects.ts';
import { EACH } from './place.ts';
import {
  Cell,
  Container,
  deep,
  derived,
  either,
  FORMS,
  type Form,
  isOnly,
  itemsOf,
  keysOf,
  mapForms,
  mayBe,
  NOTHING,
  type Value,
  valueOfForm,
} from './value.ts';

export type Model = (call: Call) => Value;

/** Builds a table from entries that each list several names. */
export const modelsOf = (entries: Readonly<Record<string, Model>>): ReadonlyMap<string, Model> =>
  new Map(Object.entries(entries).flatMap(([names, model]) => names.split(' ').map((name) => [name, model] as const)));

/** Models a function that converts its arguments to primitives, and never throws otherwise. */
export const computing =
  (result: Value): Model =>
  (call) =>
    mayBe(either(...call.args), 'function')
      ? callNative(call, result)
      : derived(result, call.effects.convert(call.receiver, ...call.args));

/**
 * Calls the callback for the items of a list, with `before` as its first arguments.
 * Its results can end the loop, or order it.
 */
function visit({ effects, receiver, args, invoke, site }: Call, before: readonly Value[] = [], canStop = false): Value {
  const results = site.keep('results', () => new Cell());
  const length = keysOf(receiver);
  const passed = [...before, itemsOf(receiver), derived(FORMS.number, length), receiver];
  const control = derived(length, canStop ? results.value : NOTHING);
  results.add(effects.under(control, () => invoke(args[0] ?? FORMS.undefined, passed)));
  return derived(results.value, length);
}

const search = (call: Call): Value => visit(call, [], true);

const copy = ({ site, receiver }: Call, ...layout: readonly Value[]): Value =>
  listOf(site, itemsOf(receiver), keysOf(receiver), ...layout);

function flattened(call: Call, value: Value): Value {
  const items = mapForms(value, (form) => {
    const own = valueOfForm(form);
    if (form.kind === 'array') return itemsOf(own);
    return form.kind === 'data' && form instanceof Container ? either(own, itemsOf(own)) : own;
  });
  return listOf(call.site, items, keysOf(value));
}

const orderOf = (call: Call): Value =>
  call.effects.convert(
    call.args[0] ? visit(call, [itemsOf(call.receiver)], true) : NOTHING,
    call.args[0] && isOnly(call.args[0], 'function') ? NOTHING : call.receiver,
  );

function change({ effects, receiver }: Call, added: readonly Value[], how = NOTHING): Value {
  const isTuple = [...receiver.forms].some((form) => form instanceof Created && form.isTuple);
  effects.write(receiver, EACH, either(itemsOf(receiver), ...added, isTuple ? FORMS.absent : NOTHING), how);
  return receiver;
}

const someItem = ({ receiver }: Call, which: Value): Value =>
  derived(either(itemsOf(receiver), FORMS.undefined), which);

const finding =
  (result: Value): Model =>
  ({ effects, receiver, args: [wanted = NOTHING, ...rest] }) =>
    derived(result, effects.compare(itemsOf(receiver), wanted), effects.convert(...rest));

const ARRAY = modelsOf({
  map: (call) => listOf(call.site, visit(call), keysOf(call.receiver)),
  flatMap: (call) => flattened(call, visit(call)),
  filter: (call) => copy(call, visit(call)),
  forEach: (call) => derived(FORMS.undefined, visit(call)),
  'find findLast': (call) => someItem(call, search(call)),
  'findIndex findLastIndex': (call) => derived(FORMS.number, search(call)),
  'some every': (call) => derived(FORMS.boolean, search(call)),
  'reduce reduceRight': (call) => {
    const total = call.site.keep('total', () => new Cell());
    if (!call.args[1]) call.effects.risk(keysOf(call.receiver));
    total.add(call.args[1] ?? itemsOf(call.receiver));
    total.add(visit(call, [total.value]));
    return total.value;
  },
  'slice toReversed': (call) => copy(call, call.effects.convert(...call.args)),
  toSorted: (call) => copy(call, orderOf(call)),
  concat: (call) => flattened(call, either(call.receiver, ...call.args)),
  at: (call) => someItem(call, call.effects.convert(...call.args)),
  includes: finding(FORMS.boolean),
  'indexOf lastIndexOf': finding(FORMS.number),
  'join toString': computing(FORMS.string),
  'push unshift': (call) => derived(FORMS.number, keysOf(change(call, call.args))),
  'pop shift': (call) => someItem(call, change(call, [])),
  splice: (call) => copy(call, change(call, call.args.slice(2), call.effects.convert(...call.args.slice(0, 2)))),
  sort: (call) => change(call, [], orderOf(call)),
  reverse: (call) => change(call, []),
});

/**
 * Models a method that throws only for invalid arguments.
 * Constants that match `valid` are safe; the default is a locale.
 */
const formatting =
  (result: Value, valid = /^[a-z]{2}(-[A-Z]{2})?$/): Model =>
  (call) => {
    const options = deep(...call.args);
    if (![...options.forms].every(({ text = '' }) => valid.test(text))) call.effects.risk(options);
    return computing(result)(call);
  };

const STRING = modelsOf({
  'trim trimStart trimEnd toLowerCase toUpperCase slice substring substr charAt concat toString replace': computing(
    FORMS.string,
  ),
  'includes startsWith endsWith': computing(FORMS.boolean),
  'indexOf lastIndexOf charCodeAt': computing(FORMS.number),
  'padStart padEnd': formatting(FORMS.string, /^..?$/),
  localeCompare: (call) => (call.args.length > 1 ? callNative(call, FORMS.number) : computing(FORMS.number)(call)),
  split: (call) => listOf(call.site, FORMS.string, computing(NOTHING)(call)),
});

const DATE = modelsOf({
  'getTime valueOf getFullYear getMonth getDate getDay getHours getMinutes getSeconds': computing(FORMS.number),
  'toString toDateString toLocaleString toLocaleDateString toLocaleTimeString': formatting(FORMS.string),
});

export const METHODS: Readonly<Record<string, ReadonlyMap<string, Model>>> = {
  array: ARRAY,
  set: modelsOf({
    has: finding(FORMS.boolean),
    add: (call) => change(call, call.args, deep(call.receiver, ...call.args)),
    delete: (call) => derived(FORMS.boolean, keysOf(change(call, [], deep(call.receiver, ...call.args)))),
  }),
  string: STRING,
  number: modelsOf({
    toString: formatting(FORMS.string, /^(2|10|16|32|36)$/),
    toFixed: formatting(FORMS.string, /^\d\d?$/),
    toLocaleString: formatting(FORMS.string),
  }),
  date: new Map([...DATE, ...modelsOf({ 'toISOString toJSON': computing(FORMS.string) })]),
  invalidDate: DATE,
  actor: modelsOf({
    'send get': ({ effects, receiver, args }) => {
      effects.decide(receiver, ...args);
      return FORMS.actor;
    },
  }),
};

const CHANGING = /^(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|add|append|delete|clear|next|set.*)$/;

/** Calls a method that a form has from JavaScript or XState. */
export function callMethod({ kind }: Form, name: string, call: Call): Value {
  const model = METHODS[kind]?.get(name);
  if (model) return model(call);
  if (kind === 'code' || kind === 'actor') return callUnseen(call);
  const result = callNative(call);
  // The receiver may be `crypto` or `performance`.
  if (/random|^now$/i.test(name)) call.effects.risk(call.effects.ambient);
  if (CHANGING.test(name)) call.effects.write(call.receiver, EACH, result);
  return result;
}
