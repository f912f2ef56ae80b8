// Says whether the code of an observable shows a way to fail.
import { type Callable, isCallable, isFunctionNode, nodesIn, parseFunction, propertyKeyName } from '../code/source.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { summaryOf } from './summary.ts';

function syntaxNodesOf(fn: Callable) {
  const syntax = parseFunction(internFunction(fn));
  return syntax ? nodesIn(syntax) : [];
}

/** Whether a function calls the method `error` of an observer that an inner function gets as its parameter. */
const tellsOfError = (fn: Callable): boolean =>
  syntaxNodesOf(fn)
    .filter(isFunctionNode)
    .some(({ params: [observer], body }) => {
      const isObserver = (node: { type: string; name?: string }) =>
        observer?.type === 'Identifier' && node.type === 'Identifier' && node.name === observer.name;
      return nodesIn(body).some(
        (node) =>
          node.type === 'CallExpression' &&
          node.callee.type === 'MemberExpression' &&
          isObserver(node.callee.object) &&
          propertyKeyName(node.callee.property) === 'error',
      );
    });

/** Whether the code, or a function that it calls itself, passes an error to its observer. */
export const showsStreamError = memoizeWeak((code: Callable): boolean => {
  const helpers = [...summaryOf(code).reads].flatMap(([read, { fn }]) =>
    read.origin === 'outer' && fn === code ? read.resolve().filter(isCallable) : [],
  );
  return [code, ...helpers].some(tellsOfError);
});
