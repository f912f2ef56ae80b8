import { ConstantCode } from './constant.ts';
import { type Call, callNative, callUnseen, listOf, NEW_INSTANCE } from './effects.ts';
import { computing, type Model, modelsOf } from './methods.ts';
import { CLOCK, EACH, RANDOM } from './place.ts';
import { OTHER_NAME } from './shape.ts';
import {
  Container,
  deep,
  dependingOn,
  derived,
  either,
  FORMS,
  isOnly,
  itemsOf,
  keysOf,
  mapForms,
  mayBe,
  NOTHING,
  NULLISH,
  OPAQUE,
  ownOf,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

const first = ({ args }: Call): Value => args[0] ?? FORMS.undefined;

/** Models a function that lists something for each field of its argument. */
const listing =
  (itemOf: (object: Value, call: Call) => Value): Model =>
  (call) => {
    call.effects.touch(first(call));
    return listOf(call.site, itemOf(first(call), call), keysOf(first(call)));
  };

/** Evaluates an argument of an XState action, which is a value or a function of `{ context, event }`. */
const resolved = ({ effects, invoke }: Call, value: Value): Value =>
  mapForms(value, (form) =>
    form.kind === 'function' ? invoke(valueOfForm(form), [effects.args, FORMS.code]) : valueOfForm(form),
  );

/** Models an action that sends, spawns, stops or cancels. All of its arguments and options decide. */
const acting: Model = (call) => {
  const { effects, args } = call;
  const given = either(...args);
  effects.uses.delays = true;
  const options = ['delay', 'id', 'input', 'params'].map((name) => ownOf(without(given, 'function'), name));
  const all = either(given, ...options);
  // An opaque argument may be a function of the context.
  if ([...all.forms].some((form) => form.kind === 'code' && !(form instanceof ConstantCode)))
    effects.decide(ownOf(effects.args, 'context'), effects.ambient);
  effects.decide(resolved(call, all));
  return FORMS.undefined;
};

/** Models `enqueue` and `check`, which take a function, a name, or an object with a name. */
const using =
  (role: 'actions' | 'guards'): Model =>
  (call) => {
    const { effects } = call;
    const used = mapForms(first(call), (form) =>
      form.kind === 'object' ? ownOf(valueOfForm(form), 'type') : valueOfForm(form),
    );
    for (const form of used.forms) {
      if (form.text !== undefined || form instanceof ConstantCode)
        effects.uses[role].add(form instanceof ConstantCode ? form.value : form.text);
      else if (form.kind !== 'function' && form.kind !== 'undefined') effects.giveUp();
    }
    const rest = mapForms(first(call), (form) => (form instanceof ConstantCode ? NOTHING : valueOfForm(form)));
    acting({ ...call, args: [rest] });
    return FORMS.boolean;
  };

/** Returns the fields that `assign` sets for its argument. */
function updateOf(call: Call): Value {
  return mapForms(first(call), (form) => {
    if (form.kind === 'function') return resolved(call, valueOfForm(form));
    if (mayBe(either(valueOfForm(form), itemsOf(valueOfForm(form))), 'code'))
      call.effects.decide(ownOf(call.effects.args, 'context'), call.effects.ambient);
    if (!(form instanceof Container)) return valueOfForm(form);
    const update = call.site.create('object');
    for (const name of form.names()) update.assign(name, resolved(call, form.own(name)));
    const others = without(form.own(OTHER_NAME), 'absent');
    if (others.forms.size > 0) update.assign(EACH, resolved(call, form.own(EACH)));
    update.layout.add(form.keys());
    return valueOfForm(update);
  });
}

const instantiating: Model = (call) => callNative(call, valueOfForm(NEW_INSTANCE));

function fromEntries(call: Call): Value {
  const { effects, site } = call;
  const pairs = itemsOf(first(call));
  if (!isOnly(either(first(call), pairs), 'array')) return instantiating(call);
  const object = site.create('object');
  const names = effects.convert(effects.read(pairs, '0'));
  object.assign(EACH, derived(effects.read(pairs, '1'), names));
  object.layout.add(names);
  return valueOfForm(object);
}

function newSet(call: Call): Value {
  if (!isOnly(first(call), 'array', 'set', ...NULLISH)) return instantiating(call);
  const set = call.site.create('set');
  // The items decide which of them are duplicates.
  const layout = derived(NOTHING, deep(first(call)));
  set.assign(EACH, derived(itemsOf(first(call)), layout));
  set.layout.add(layout);
  return valueOfForm(set);
}

/** Plain data throws only if it has a cycle. */
function stringify(call: Call): Value {
  const all = deep(...call.args);
  const result = either(FORMS.string, mayBe(first(call), 'undefined') ? FORMS.undefined : NOTHING);
  const hasCycle = [...all.forms].some((form) => form instanceof Container && deep(form.own(EACH)).forms.has(form));
  if (hasCycle || mayBe(all, 'function', ...OPAQUE)) return callNative(call, either(result, FORMS.undefined));
  return derived(result, all);
}

const BUILT_INS = modelsOf({
  'Date.now performance.now': () => derived(FORMS.number, dependingOn(CLOCK)),
  'Math.random': () => derived(FORMS.number, dependingOn(RANDOM)),
  'crypto.randomUUID': () => derived(FORMS.string, dependingOn(RANDOM)),
  'new:Date': (call) =>
    call.args.length === 0
      ? derived(FORMS.date, dependingOn(CLOCK))
      : computing(either(FORMS.date, FORMS.invalidDate))(call),
  'Math Number parseInt parseFloat Number.parseInt Number.parseFloat Date.parse': computing(FORMS.number),
  'isNaN isFinite': computing(FORMS.boolean),
  String: computing(FORMS.string),
  'Boolean Array.isArray Number.isFinite Number.isInteger Number.isNaN': (call) => derived(FORMS.boolean, first(call)),
  console: () => FORMS.undefined,
  'Object.keys': listing(() => FORMS.string),
  'Object.values': listing(itemsOf),
  'Object.entries': listing((object, { site }) => {
    const pair = site.at('pair').create('array');
    pair.define(0, '0', FORMS.string);
    pair.define(1, '1', itemsOf(object));
    return valueOfForm(pair);
  }),
  'Object.assign': (call) => {
    const added = either(...call.args.slice(1));
    if (mayBe(added, ...OPAQUE)) call.effects.touch(added);
    call.effects.write(first(call), EACH, itemsOf(added), keysOf(added));
    return first(call);
  },
  'new:Error new:TypeError new:RangeError': (call) =>
    call.args.length > 1 ? callNative(call) : computing(valueOfForm(NEW_INSTANCE))(call),
  'Object.fromEntries': fromEntries,
  'Object.hasOwn': (call) => {
    call.effects.touch(first(call));
    return derived(FORMS.boolean, keysOf(first(call)), call.effects.convert(...call.args.slice(1)));
  },
  'new:Set': newSet,
  'Array.from': (call) =>
    call.args.length === 1 && isOnly(first(call), 'array', 'set')
      ? listOf(call.site, itemsOf(first(call)), keysOf(first(call)))
      : instantiating(call),
  'JSON.stringify': stringify,
  'new:Map new:RegExp new:URL new:URLSearchParams new:Array Array structuredClone JSON.parse': instantiating,
  'encodeURIComponent decodeURIComponent': (call) => callNative(call, either(FORMS.string, FORMS.undefined)),
  'Object.is view.matches': (call) => callNative(call, FORMS.boolean),
  spawn: (call) => derived(FORMS.actor, acting(call)),
  check: using('guards'),
  enqueue: using('actions'),
  'enqueue.raise enqueue.sendTo enqueue.sendParent enqueue.emit enqueue.cancel enqueue.spawnChild enqueue.stopChild enqueue.log':
    acting,
  'enqueue.assign': (call) => {
    // Any assignment makes XState try the eventless transitions again.
    call.effects.decide();
    call.effects.updates.add(updateOf(call));
    return FORMS.undefined;
  },
});

/** Calls a global, or a function that XState passes in. The name of a constructor begins with `new:`. */
export function callBuiltIn(name: string, call: Call): Value {
  const model = BUILT_INS.get(name) ?? BUILT_INS.get(/^(Math|console)\./.exec(name)?.[0].slice(0, -1) ?? '');
  if (!model && /^(enqueue|check|spawn)/.test(name)) call.effects.giveUp();
  return (model ?? callUnseen)({ ...call, receiver: NOTHING });
}

export const isBuiltIn = (name: string): boolean => BUILT_INS.has(name);
