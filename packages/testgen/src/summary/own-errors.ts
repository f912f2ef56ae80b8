import { outerValueOf } from '../code/captured.ts';
import { type Callable, finalResultOf, isCallable, isNative, nodesIn, parseFunction } from '../code/source.ts';
import { stableNameOf } from '../interpreter/facts.ts';
import type { Scope } from '../interpreter/scope.ts';
import { FORMS, NOTHING, type Value, valueOfForm } from '../interpreter/value.ts';
import { isErrorClass } from '../summary/used.ts';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { REJECT } from './call-models.ts';
import { argumentOfPromise, PromiseInterpreter, type SyntaxNode } from './rejections.ts';
import { referencesIn, Usage } from './usage.ts';

const OWN_ERROR: Value = valueOfForm({ kind: 'object' });

const isOwnError = ({ forms }: Value): boolean =>
  forms.size > 0 && [...forms].every((form) => OWN_ERROR.forms.has(form));

const isOwnClass = (type: unknown): boolean => isErrorClass(type) && !isNative(type);

/** Whether a function is `(error) => error instanceof OwnClass`. */
function testsOwnClass(fn: unknown): boolean {
  const syntax = isCallable(fn) && parseFunction(fn);
  if (!syntax || (syntax.body.type === 'BlockStatement' && syntax.body.body.length > 1)) return false;
  const test = finalResultOf(syntax);
  if (test?.type !== 'BinaryExpression' || test.operator !== 'instanceof' || test.left.type !== 'Identifier')
    return false;
  return test.left.name === asRecord(syntax.params[0]).name && isOwnClass(outerValueOf(test.right, fn));
}

const thrownIn = memoizeWeak((fn: Callable): ReadonlySet<SyntaxNode> => {
  const syntax = parseFunction(internFunction(fn));
  return new Set(
    (syntax ? nodesIn(syntax) : []).flatMap((each) => (each.type === 'ThrowStatement' ? each.argument : [])),
  );
});

class OtherErrorsUsage extends Usage {
  override throw(error: Value): void {
    if (!isOwnError(error)) super.throw(error);
  }
}

/** Follows a function as if the errors that it builds itself were never thrown. */
class OtherErrorsInterpreter extends PromiseInterpreter {
  hasOwnErrors = false;

  protected override evaluate(node: SyntaxNode, scope: Scope): Value {
    if (this.#isOfOwnClass(node, scope)) {
      this.hasOwnErrors = true;
      return OWN_ERROR;
    }
    const isThrown = thrownIn(scope.owner).has(node);
    const error = isThrown ? node : this.#rejectedBy(node, scope);
    if (!error || !this.isOwn(error, scope)) return super.evaluate(node, scope);
    this.hasOwnErrors = true;
    return isThrown ? OWN_ERROR : FORMS.undefined;
  }

  /** Whether an expression creates an error of the app's own class, or has passed a test for such a class. */
  #isOfOwnClass(node: SyntaxNode, scope: Scope): boolean {
    const outer = (name: SyntaxNode) => outerValueOf(name, scope.owner);
    if (node.type === 'NewExpression') return isOwnClass(outer(node.callee));
    const name = node.type === 'Identifier' && stableNameOf(node, scope);
    const tests = this.facts.flatMap((fact) => (name && fact.name === name && fact.passed) || []);
    return tests.some((test) =>
      test.type === 'CallExpression'
        ? testsOwnClass(outer(test.callee))
        : test.type === 'BinaryExpression' && isOwnClass(outer(test.right)),
    );
  }

  #rejectedBy(node: SyntaxNode, scope: Scope): SyntaxNode | undefined {
    if (node.type !== 'CallExpression') return undefined;
    const callee = this.peek(node.callee, scope);
    const rejects =
      [...callee.forms].some((form) => REJECT.forms.has(form)) ||
      referencesIn(callee).some(({ name }) => name === 'Promise.reject');
    return rejects ? node.arguments[0] : undefined;
  }

  /** Whether an expression builds something other than one of JavaScript's errors. */
  private isOwn(node: SyntaxNode, scope: Scope): boolean {
    if (node.type === 'Identifier' || node.type === 'ConditionalExpression')
      return isOwnError(super.evaluate(node, scope)) || this.#isOfOwnClass(node, scope);
    if (node.type !== 'NewExpression' && node.type !== 'CallExpression')
      return node.type === 'ObjectExpression' || node.type === 'Literal' || node.type === 'TemplateLiteral';
    return !referencesIn(this.peek(node.callee, scope)).some(({ origin, parent }) => origin === 'global' && !parent);
  }

  /** Evaluates a name such as `a` or `a.b`, without counting it as a way to fail. */
  private peek(node: SyntaxNode, scope: Scope): Value {
    if ((node.type === 'MemberExpression' ? node.object : node).type !== 'Identifier') return NOTHING;
    const { rejections } = this.effects;
    const value = this.effects.catching(() => super.evaluate(node, scope));
    this.effects.rejections = rejections;
    return value;
  }
}

/** Whether the code of a `fromPromise` rejects only with errors of its own making, such as `new ApiError(…)`. */
export const hasOnlyOwnErrors = memoizeWeak((creator: Callable): boolean => {
  const interpreter = new OtherErrorsInterpreter(new OtherErrorsUsage(creator, argumentOfPromise()));
  return !interpreter.rejects(creator) && interpreter.hasOwnErrors;
});
