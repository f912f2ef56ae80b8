import type { AnyNode, CallExpression } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { type Capture, capturesWithHelpers } from './captured.ts';
import { canReachActor, canReachForeignMethod } from './reach.ts';
import { type Callable, isFunctionNode, nodesIn, parseFunction, propertyKeyName } from './source.ts';

const CALLING_METHODS = 'forEach map filter find some every'.split(' ');
const HARMLESS_METHODS =
  'send get getSnapshot matches can hasTag has includes at keys values entries join slice trim toFixed toLowerCase toUpperCase'.split(
    ' ',
  );
const HARMLESS_GLOBALS =
  /^((console|Math)\.\w+|Date\.now|Object\.(keys|values|entries)|String|Number|Boolean|Array\.isArray|(Type|Range)?Error|undefined)$/;

/** Replaces the names that JavaScript and XState give to an inline action. */
export const actionTitle = (name: string): string =>
  ['', '(anonymous)', 'actions', 'entry', 'exit'].includes(name) ? '(inline)' : name;

/**
 * Decides what a check does with a custom action. It `runs` if it and its helpers only log, throw and send to the app's actors. Otherwise it is
 * skipped, although it `sends` to such an actor, `passes` one to other code, or reaches `none`.
 */
export function sendingOf(action: Callable, args: readonly unknown[]): 'runs' | 'sends' | 'passes' | 'none' {
  const names = namesUsedBy(action);
  if (mayRun(action) && !canReachForeignMethod(action, args, names)) return 'runs';
  if (!canReachActor(action, args)) return 'none';
  return names.has('send') ? 'sends' : 'passes';
}

/** Whether `sendingOf` can let an action run, given suitable arguments. */
export const mayRun = (action: Callable): boolean =>
  (namesUsedBy(action).has('send') || logsOrThrows(action)) && onlyCallsHarmlessNames(action);

/** Whether an action logs or throws, and its outcome depends only on its arguments. */
const logsOrThrows = memoizeWeak((action: Callable): boolean => {
  const [code, names] = [capturesWithHelpers(action), namesUsedBy(action)];
  const isThrow = (node: AnyNode | undefined) => node?.type === 'ThrowStatement';
  const isPlaceholder = actionTitle(action.name) === action.name && isThrow(Object(nodesOf(action)[0]).body?.body?.[0]);
  // Other outer values may be set up by code that is not run.
  const isFixed = ({ isGlobal, path, value }: Capture) =>
    isGlobal
      ? HARMLESS_GLOBALS.test(path.join('.'))
      : code.has(value as Callable) || /^(string|number)$/.test(typeof value) || /^(context|event)$/.test(`${path[0]}`);
  // With `getSnapshot`, a mere log would make all contexts count.
  if (isPlaceholder || names.has('getSnapshot') || ![...code.values()].flat().every(isFixed)) return false;
  const nodes = [...code.keys()].flatMap(nodesOf);
  // An error in an async function does not reach the actor.
  return (names.has('console') || nodes.some(isThrow)) && !nodes.some((node) => isFunctionNode(node) && node.async);
});

const nodesOfSource = memoizeWeak((fn: Callable) => {
  const syntax = parseFunction(fn);
  return syntax ? nodesIn(syntax) : [];
});
const nodesOf = (fn: Callable) => nodesOfSource(internFunction(fn));

const namesUsedBy = memoizeWeak(
  (fn: Callable): ReadonlySet<string> =>
    new Set([...capturesWithHelpers(fn).keys()].flatMap(nodesOf).flatMap((node) => propertyKeyName(node) ?? [])),
);

const hasEffect = (node: AnyNode): boolean =>
  (isFunctionNode(node) && node.async && nodesIn(node).some(({ type }) => type === 'ThrowStatement')) ||
  /^(Assignment|Update|Await|TaggedTemplate|Import)Expression$/.test(node.type) ||
  (node.type === 'NewExpression' && !/^(Type|Range)?Error$/.test(Object(node.callee).name)) ||
  (node.type === 'UnaryExpression' && node.operator === 'delete');

const onlyCallsHarmlessNames = memoizeWeak((action: Callable): boolean => {
  const code = capturesWithHelpers(action);
  const isKnown = ({ isGlobal, path, value }: Capture) =>
    isGlobal ? HARMLESS_GLOBALS.test(path.join('.')) : code.has(value as Callable);
  return [...code].every(([fn, captures]) => {
    const isHarmlessFunction = (node: AnyNode | undefined) =>
      isFunctionNode(node) || captures.some((each) => each.node === node && isKnown(each));
    const isHarmless = ({ callee, arguments: [first] }: CallExpression) => {
      if (isHarmlessFunction(callee)) return true;
      const method = callee.type === 'MemberExpression' && !callee.computed && propertyKeyName(callee.property);
      return (
        HARMLESS_METHODS.includes(method || '') || (CALLING_METHODS.includes(method || '') && isHarmlessFunction(first))
      );
    };
    return (
      captures.every((each) => !each.isGlobal || each.use !== 'call' || isKnown(each)) &&
      nodesOf(fn).every((node) => !hasEffect(node) && (node.type !== 'CallExpression' || isHarmless(node)))
    );
  });
});
