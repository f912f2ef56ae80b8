import { isObject, isPlain } from '@synod/protocol/internal/values';
import { unlessThrown, VirtualEnvironment, withVirtualEnvironment } from '@synod/statechart/internal';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { firstVariablesOf, outerNamesOf, outerValueOf } from './captured.ts';
import { PURE_GLOBALS, withoutGlobalObject } from './globals.ts';
import { type Callable, isCallable, nodesIn, parseFunction } from './source.ts';
import { tryReadProperty } from './term.ts';

const MAX_HELPERS = 20;
/** Stands for each number that a generator gets, which is usually the length of the id. */
const SIZE = 16;
/** The functions of Web Crypto and `node:crypto` that give random bytes. */
const BYTE_SOURCES = ['getRandomValues', 'randomFillSync', 'randomBytes'];

const resultsOf = memoizeWeak((_fn: Callable) => new Map<number, boolean>());

/**
 * Whether a function of Node or of a package makes a text from random bytes, if it gets `count` numbers.
 * The interpreter cannot follow work on buffers. So a function that cannot act outside the program is tried out.
 */
export function isIdGenerator(fn: Callable, count: number): boolean {
  const results = resultsOf(fn);
  if (!results.has(count)) {
    // A recursive function finds this result.
    results.set(count, false);
    results.set(count, isOfCrypto(fn, 'randomUUID') || (worksOnRandomBytes(fn) && returnsIds(fn, count)));
  }
  return results.get(count) === true;
}

const nodeCrypto = () => process.getBuiltinModule?.('node:crypto');

/** A module may have stored the function before Synod replaced it. The replacement captures the originals. */
function isOfCrypto(value: unknown, name: string): boolean {
  const current = tryReadProperty(nodeCrypto(), name);
  if (!isCallable(value) || !isCallable(current)) return false;
  return value === current || [...firstVariablesOf(current).values()].some((own) => asRecord(own)[name] === value);
}

function worksOnRandomBytes(root: Callable): boolean {
  const functions = new Set([root]);
  for (const fn of functions) {
    const helpers = functions.size <= MAX_HELPERS && helpersOf(fn);
    if (!helpers) return false;
    for (const helper of helpers) functions.add(helper);
  }
  const calls = [...functions].flatMap(callsIn);
  // Code around a generator can be followed.
  const wrapsGenerator = ({ callee, args }: (typeof calls)[number]) =>
    isCallable(callee) &&
    functions.has(callee) &&
    args.every((each) => typeof each === 'number') &&
    isIdGenerator(callee, args.length);
  const draws = calls.some(({ callee, key }) => BYTE_SOURCES.some((name) => key === name || isOfCrypto(callee, name)));
  return draws && !calls.some(wrapsGenerator);
}

/** Lists the calls in a function, with the callees and arguments that are constants. */
function callsIn(fn: Callable) {
  const syntax = parseFunction(fn);
  return (syntax ? nodesIn(syntax) : [])
    .filter((node) => node.type === 'CallExpression')
    .map((node) => ({
      callee: outerValueOf(node.callee, fn),
      key: asRecord(asRecord(node.callee).property).name,
      args: node.arguments.map((each) => (each.type === 'Literal' ? each.value : outerValueOf(each, fn))),
    }));
}

/** Lists the functions that a function names. Undefined if it names anything through which it could act. */
function helpersOf(fn: Callable): readonly Callable[] | undefined {
  if (!parseFunction(fn)) return undefined;
  const variables = firstVariablesOf(fn);
  const helpers: Callable[] = [];
  for (const { path } of outerNamesOf(fn)) {
    const [name = '', ...keys] = path;
    if (!variables.has(name)) {
      if (isHarmlessGlobal(path)) continue;
      return undefined;
    }
    const value = keys.reduce(tryReadProperty, variables.get(name));
    if (isHarmless(value) || isHarmless(keys.slice(0, -1).reduce(tryReadProperty, variables.get(name)))) continue;
    if (!isCallable(value)) return undefined;
    helpers.push(value);
  }
  return helpers;
}

function isHarmlessGlobal(path: readonly string[]): boolean {
  const name = withoutGlobalObject(path.join('.'));
  if (/^(this|console)\b/.test(name)) return false;
  const isMissing = !(String(name.split('.')[0]) in globalThis);
  return isMissing || PURE_GLOBALS.test(name) || /^(Buffer|Uint\d+Array|undefined|NaN|Infinity)\b/.test(name);
}

/** Whether a value is flat data, a class of errors, or a source of random numbers. */
function isHarmless(value: unknown): boolean {
  if (isCallable(value))
    return value.prototype instanceof Error || ['randomUUID', ...BYTE_SOURCES].some((name) => isOfCrypto(value, name));
  if (!isObject(value) || ArrayBuffer.isView(value) || value instanceof RegExp) return true;
  if ([nodeCrypto(), globalThis.crypto].includes(value as never)) return true;
  return isPlain(value) && Object.values(value).every((part) => !isObject(part) && !isCallable(part));
}

/** Calls a function twice. The stack of a draw shows whether it is the app's own code, which is always followed. */
function returnsIds(fn: Callable, count: number): boolean {
  const { clockReads } = VirtualEnvironment;
  const environment = new WatchedEnvironment({ now: 0 }, 0, 'id');
  const args = Array<never>(count).fill(SIZE as never);
  const attempt = () => {
    const depth = filesOnStack().length;
    const first = fn(...args);
    const second = fn(...args);
    const file = environment.firstDraw?.at(-depth - 1);
    const isOfApp = file !== undefined && !/[/\\]node_modules[/\\]/.test(file);
    return !isOfApp && typeof first === 'string' && typeof second === 'string' && first !== second;
  };
  const result = unlessThrown(() => withVirtualEnvironment(environment, attempt));
  VirtualEnvironment.clockReads = clockReads;
  return result === true;
}

class WatchedEnvironment extends VirtualEnvironment {
  firstDraw: readonly string[] | undefined;

  override random(): number {
    this.firstDraw ??= filesOnStack();
    return super.random();
  }
}

/** Returns the file of each call in progress, from the caller outwards. */
function filesOnStack(): readonly string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder = { stack: [] };
  try {
    Error.stackTraceLimit = Number.POSITIVE_INFINITY;
    Error.prepareStackTrace = (_, frames) => frames.map((frame) => frame.getFileName() ?? '');
    Error.captureStackTrace(holder, filesOnStack);
    return holder.stack;
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
