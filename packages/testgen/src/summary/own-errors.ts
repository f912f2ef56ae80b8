import { type Callable, nodesIn, parseFunction } from '../code/source.ts';
import type { Scope } from '../interpreter/scope.ts';
import { FORMS, NOTHING, untilStableAlone, type Value, valueOfForm } from '../interpreter/value.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { mayReject, REJECT } from './call-models.ts';
import { Reference } from './reference.ts';
import { referencesIn, Usage } from './usage.ts';
import { UsageInterpreter } from './usage-interpreter.ts';

type Node = ReturnType<typeof nodesIn>[number];

const OWN_ERROR: Value = valueOfForm({ kind: 'data' });

const thrownIn = memoizeWeak((fn: Callable): ReadonlySet<Node> => {
  const syntax = parseFunction(internFunction(fn));
  return new Set(
    (syntax ? nodesIn(syntax) : []).flatMap((each) => (each.type === 'ThrowStatement' ? each.argument : [])),
  );
});

class OtherErrorsUsage extends Usage {
  override throw(error: Value): void {
    if (error !== OWN_ERROR) super.throw(error);
  }
}

/** Follows a function as if the errors that it builds itself were never thrown. */
class OtherErrorsInterpreter extends UsageInterpreter {
  hasOwnErrors = false;

  protected override evaluate(node: Node, scope: Scope): Value {
    const isThrown = thrownIn(scope.owner).has(node);
    const error = isThrown ? node : this.#rejectedBy(node, scope);
    if (!error || !this.#isOwn(error, scope)) return super.evaluate(node, scope);
    this.hasOwnErrors = true;
    return isThrown ? OWN_ERROR : FORMS.undefined;
  }

  #rejectedBy(node: Node, scope: Scope): Node | undefined {
    if (node.type !== 'CallExpression') return undefined;
    const callee = this.#peek(node.callee, scope);
    const rejects =
      [...callee.forms].some((form) => REJECT.forms.has(form)) ||
      referencesIn(callee).some(({ name }) => name === 'Promise.reject');
    return rejects ? node.arguments[0] : undefined;
  }

  /** Whether an expression builds something other than one of JavaScript's errors. */
  #isOwn(node: Node, scope: Scope): boolean {
    if (node.type !== 'NewExpression' && node.type !== 'CallExpression')
      return node.type === 'ObjectExpression' || node.type === 'Literal' || node.type === 'TemplateLiteral';
    return !referencesIn(this.#peek(node.callee, scope)).some(({ origin, parent }) => origin === 'global' && !parent);
  }

  /** Evaluates a name such as `a` or `a.b`, without counting it as a way to fail. */
  #peek(node: Node, scope: Scope): Value {
    if ((node.type === 'MemberExpression' ? node.object : node).type !== 'Identifier') return NOTHING;
    const { rejections } = this.effects;
    const value = this.effects.catching(() => super.evaluate(node, scope));
    this.effects.rejections = rejections;
    return value;
  }
}

/** Whether the code of a `fromPromise` rejects only with errors of its own making, such as `new ApiError(…)`. */
export const hasOnlyOwnErrors = memoizeWeak((creator: Callable): boolean => {
  const args = new Reference('argument', '0', (given) => given[0]).value;
  const usage = new OtherErrorsUsage(creator, args);
  const interpreter = new OtherErrorsInterpreter(usage);
  let result = NOTHING;
  untilStableAlone(() => {
    result = interpreter.run(creator, [args], NOTHING);
  });
  return interpreter.hasOwnErrors && !usage.mayThrow && !mayReject(result);
});
