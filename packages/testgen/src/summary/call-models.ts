import { DATE_PROTOTYPE } from '@synod/statechart/internal';
import { isCallee } from '../code/callee.ts';
import { PURE_GLOBALS } from '../code/globals.ts';
import { tryReadProperty } from '../code/term.ts';
import { callBuiltIn } from '../interpreter/built-ins.ts';
import { Created } from '../interpreter/created.ts';
import type { Call } from '../interpreter/effects.ts';
import { METHODS } from '../interpreter/methods.ts';
import { EACH, type Key } from '../interpreter/place.ts';
import { BuiltIn, Closure } from '../interpreter/scope.ts';
import {
  either,
  FORMS,
  type Form,
  isOnly,
  itemsOf,
  mayBe,
  NOTHING,
  ownOf,
  type Value,
  valueOfForm,
  without,
} from '../interpreter/value.ts';
import { entryOf } from '../values/memoize.ts';
import { isActorOrSystem, Reference } from './reference.ts';
import { Collection, formsWithin, isOuter, referencesIn, type Usage } from './usage.ts';

const NEVER_THROWING =
  /^(Math\.|Date|Number|String$|Boolean|parse|is|Array\.isArray|performance\.now|crypto\.randomUUID|\w*Error$)/;
const CHANGING_FIRST_ARGUMENT = /^(Object|Reflect)\.(set|define|delete)|^crypto\.getRandomValues/;
const SCHEDULING = /^((window|globalThis)\.)?((set|clear)(Timeout|Interval|Immediate)|requestAnimationFrame|fetch)$/;

/** The methods that change a list, a Map or a Set. */
export const CHANGING_METHODS: ReadonlySet<string> = new Set(
  'push pop shift unshift splice sort reverse fill copyWithin set add delete clear'.split(' '),
);

const METHOD_NAMES: ReadonlySet<string> = new Set([
  ...[Array, String, Number, { prototype: DATE_PROTOTYPE }, Map, Set, RegExp, Object].flatMap(({ prototype }) =>
    Object.getOwnPropertyNames(prototype),
  ),
  ...['getSnapshot', 'matches', 'can', 'hasTag'],
]);

export const isMethodName = (name: unknown): name is string => typeof name === 'string' && METHOD_NAMES.has(name);

export const isPromiseMethod = (name: unknown): name is 'then' | 'catch' | 'finally' =>
  name === 'then' || name === 'catch' || name === 'finally';

/** Whether a method is known to be code that can be followed, rather than that of JavaScript, Node or an actor. */
export function hasOwnMethod(form: Form, key: Key): boolean {
  if (key === EACH) return false;
  if (form instanceof Created) return form.names().includes(key);
  if (!isOuter(form) || form.resolve().some(isActorOrSystem)) return false;
  const emitters = [EventTarget, process.getBuiltinModule?.('node:events')];
  const ofNode = emitters.map((type) => tryReadProperty(type?.prototype, key));
  return form
    .at(key)
    .resolve()
    .some((method) => isCallee(method, 'source') && !ofNode.includes(method));
}

const RESOLVE = BuiltIn.named('resolve');
export const REJECT = BuiltIn.named('reject');

/** Whether a value may be a promise that rejects. */
export const mayReject = (value: Value): boolean =>
  mayBe(value, 'code') ||
  [...value.forms].some(
    (form) =>
      form instanceof Reference &&
      (form.origin !== 'outer' || form.resolve().some((each) => each == null || each instanceof Promise)),
  );

const isCallback = (form: Form): boolean =>
  form instanceof Closure || (isOuter(form) && form.resolve().some((each) => typeof each === 'function'));

/** Calls the functions among some forms. */
export const callEach = ({ invoke }: Call, forms: Iterable<Form>, args: readonly Value[]): Value =>
  either(...[...forms].filter(isCallback).map((form) => invoke(valueOfForm(form), args)));

/** Models code that is not followed. It gets its arguments, and the results of the functions among them. */
export function callForeign(usage: Usage, call: Call, callee?: Reference): Value {
  const forms = formsWithin(either(...call.args));
  const results = usage.catching(() => callEach(call, forms, Array(4).fill(FORMS.code)));
  usage.noteCall('foreign', callee, [...call.args, results, callee ? NOTHING : call.receiver]);
  if (callee?.origin !== 'global' || !SCHEDULING.test(callee.name)) usage.risk();
  return FORMS.code;
}

/** Models a built-in function that changes nothing. Its result may hold `held`, and the results of its callbacks. */
function collect(usage: Usage, call: Call, held: Value): Value {
  const result = call.site.keep('collection', () => new Collection());
  const items = either(FORMS.data, itemsOf(either(call.receiver, call.args[0] ?? NOTHING)));
  result.contents.add(either(held, callEach(call, either(...call.args).forms, [items, items])));
  usage.traits.add('computes');
  usage.risk();
  return valueOfForm(result);
}

export function callGlobal(usage: Usage, call: Call, callee: Reference): Value {
  const { name } = callee;
  const [first = FORMS.undefined, ...rest] = call.args;
  if (name.startsWith('console.')) {
    usage.traits.add('logs');
    return FORMS.undefined;
  }
  if (name === 'Promise') return createPromise(usage, call);
  if (name === 'Promise.resolve' || name === 'Object') return first;
  if (/^Promise\.(all|allSettled|race)$/.test(name) && isOnly(first, 'array')) {
    usage.noteCall('foreign', callee, call.args);
    return name !== 'Promise.allSettled' && mayReject(itemsOf(first)) ? FORMS.code : FORMS.data;
  }
  const isIndirect = /^Promise|^Reflect\.(apply|construct)|\*|\.prototype\.(?!hasOwnProperty|toString)/.test(name);
  if (isIndirect || !PURE_GLOBALS.test(name)) return callForeign(usage, call, callee);
  if (name === 'Object.is') return usage.compare(first, either(...rest));
  if (name === 'Boolean') return usage.test(first);
  usage.convert(...call.args);
  // An invalid date throws when it is formatted.
  if (name === 'Date' && referencesIn(first).length > 0) usage.risk();
  if (NEVER_THROWING.test(name)) return FORMS.string;
  const items = itemsOf(first);
  usage.noteRead(items);
  if (/^Object\.(keys|values|entries|assign)$/.test(name)) return callBuiltIn(name, call);
  if (CHANGING_FIRST_ARGUMENT.test(name)) usage.write(first, EACH, either(...rest));
  if (/^Object\.(freeze|seal|prevent|set|define)/.test(name)) return first;
  if (name === 'Reflect.get') return either(items, FORMS.undefined);
  const plain = { ...call, receiver: NOTHING };
  if (/^Array(\.of)?$/.test(name)) return collect(usage, plain, either(...call.args));
  if (/Map$|fromEntries$/.test(name)) return collect(usage, plain, itemsOf(items));
  return collect(usage, plain, /^(Array|Object|Reflect|Map)\.|Set$/.test(name) ? items : NOTHING);
}

/** Models a method of JavaScript or XState by its name, because the type of the receiver is not known. */
export function callByName(usage: Usage, call: Call, name: string): Value {
  const { receiver, args } = call;
  const items = itemsOf(receiver);
  const isList = [...receiver.forms].every((form) => isOuter(form) && form.resolve().every(Array.isArray));
  if (mayBe(receiver, 'data') && !(isList && name in [] && !CHANGING_METHODS.has(name))) usage.risk();
  if (name === 'getSnapshot') return usage.read(receiver, name);
  if (!CHANGING_METHODS.has(name) && name !== 'test' && name !== 'exec') usage.noteRead(items);
  const model = METHODS.array?.get(name);
  if (!/^(includes|has|matches|hasTag)$/.test(name)) usage.convert(receiver, ...args);
  const invoke: Call['invoke'] = (callee, passed) => {
    const result = call.invoke(callee, passed);
    return either(result, usage.convert(result));
  };
  if (model) return model({ ...call, invoke });
  if (CHANGING_METHODS.has(name)) usage.write(receiver, EACH, either(...args));
  if (CHANGING_METHODS.has(name) || name === 'valueOf') return receiver;
  if (name === 'get' || name === 'has') usage.compare(items, either(...args));
  if (name === 'get') return either(items, FORMS.undefined);
  const isModelled =
    Object.values(METHODS).some((models) => models.has(name)) || /^(has|hasTag|matches|can)$/.test(name);
  if (isModelled && name !== 'split' && name !== 'replace') return FORMS.string;
  return collect(usage, call, either(items, ...args, name === 'flat' ? itemsOf(items) : NOTHING));
}

/** Returns the texts that a value can be. Undefined stands for any other value. */
export const textsOf = (value: Value): readonly (string | undefined)[] =>
  [...without(value, 'absent').forms]
    .flatMap((form) => (form instanceof Reference ? form.resolve() : [form.text]))
    .map((text) => (typeof text === 'string' ? text : undefined));

/** Records the event types among the arguments of a call that sends. */
export function noteSend(usage: Usage, way: string, { args }: Call): void {
  const types = textsOf(ownOf(either(...args), 'type')).filter((type) => type !== undefined);
  const known = entryOf(usage.sends, way, () => new Set<string | undefined>());
  for (const type of types.length > 0 ? types : [undefined]) known.add(type);
}

function createPromise(usage: Usage, { args: [executor = NOTHING], invoke }: Call): Value {
  const before = usage.rejections;
  usage.traits.add('awaits');
  return usage.promising(() => {
    invoke(executor, [RESOLVE, REJECT]);
    return usage.rejections > before ? FORMS.code : FORMS.data;
  });
}

/** Models `then`, `catch` and `finally`. */
export function callOnPromise(usage: Usage, call: Call, name: string): Value {
  const { receiver, args, invoke } = call;
  usage.traits.add('awaits');
  const handled = usage.promising(() => invoke(either(...args), [name === 'catch' ? usage.caught : receiver]));
  usage.noteCall('foreign', undefined, name === 'catch' ? [receiver] : []);
  return either(handled, name === 'catch' ? FORMS.data : receiver);
}
