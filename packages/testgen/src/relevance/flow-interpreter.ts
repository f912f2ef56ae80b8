import { calleeOf } from '../code/callee.ts';
import { pathOf } from '../code/captured.ts';
import { withoutGlobalObject } from '../code/globals.ts';
import { type Callable, parseFunction, propertyKeyName } from '../code/source.ts';
import { callBuiltIn, isBuiltIn } from '../interpreter/built-ins.ts';
import { ConstantCode } from '../interpreter/constant.ts';
import { type Call, callUnseen, isInherited } from '../interpreter/effects.ts';
import { Interpreter, type NodeOf } from '../interpreter/interpreter.ts';
import { callMethod } from '../interpreter/methods.ts';
import { CLOCK, RANDOM } from '../interpreter/place.ts';
import { BuiltIn, Closure, type Scope } from '../interpreter/scope.ts';
import { isSupported, readsSnapshot } from '../interpreter/syntax.ts';
import {
  Container,
  dependingOn,
  derived,
  FORMS,
  type Form,
  isOnly,
  mapForms,
  NOTHING,
  OPAQUE,
  type Value,
  valueOfForm,
} from '../interpreter/value.ts';

/** Evaluates calls, to find what their results and their errors depend on. */
export class FlowInterpreter extends Interpreter {
  apply(callee: Value, call: Call): Value {
    if (!isOnly(callee, 'function')) this.effects.risk(callee);
    return this.effects.under(callee, () => mapForms(callee, (form) => this.#applyForm(form, call)));
  }

  #applyForm(form: Form, call: Call): Value {
    if (form instanceof BuiltIn) return callBuiltIn(form.name, call);
    if (form instanceof Closure) {
      const result = this.enter(form.node, form.scope, form, call);
      if (!result) this.effects.giveUp();
      return result ?? FORMS.code;
    }
    if (!(form instanceof ConstantCode) || form.kind !== 'function')
      return OPAQUE.includes(form.kind as 'data')
        ? callUnseen({ ...call, args: [...call.args, valueOfForm(form)] })
        : NOTHING;
    return this.#applyFunction(form, call);
  }

  #applyFunction(form: ConstantCode, call: Call): Value {
    const fn = form.value as Callable;
    const getsNoData = call.args.every((each) => isOnly(each, 'number') && each.sources.size === 0);
    const callee = calleeOf(fn, getsNoData ? call.args.length : undefined);
    if (callee.kind === 'id') return derived(FORMS.string, dependingOn(CLOCK, RANDOM));
    if (callee.kind === 'naming') return call.args[0] ?? FORMS.undefined;
    if (callee.kind === 'action' && isBuiltIn(`enqueue.${callee.creator}`))
      return callBuiltIn(`enqueue.${callee.creator}`, call);
    if (readsSnapshot(fn)) this.effects.giveUp();
    const syntax = callee.kind === 'unreadable' || callee.kind === 'host' ? undefined : parseFunction(fn);
    return (syntax && isSupported(syntax) && this.enter(syntax, fn, form, call)) || callUnseen(call);
  }

  protected call(node: NodeOf<'CallExpression' | 'NewExpression'>, scope: Scope): Value {
    const { callee } = node;
    if (writesStorage(node, scope)) {
      // The storage may be missing.
      this.effects.risk();
      this.effects.convert(this.list(node.arguments, scope.at(node), scope));
      return FORMS.undefined;
    }
    const member = node.type === 'CallExpression' && callee.type === 'MemberExpression' ? callee : undefined;
    const isOptional = node.type === 'CallExpression' && node.optional;
    const target = this.link(this.evaluate(member?.object ?? callee, scope), member?.optional ?? isOptional);
    const method = member && this.link(this.readField(target, member.property, member.computed, scope), isOptional);
    const isSpread = node.arguments.some(({ type }) => type === 'SpreadElement');
    const args = isSpread
      ? [this.effects.iterate(this.list(node.arguments, scope.at(node).at('arguments'), scope))]
      : node.arguments.map((each) => this.evaluate(each, scope));
    const name = member && !member.computed ? (propertyKeyName(member.property) ?? '') : '';
    return mapForms(target, (form) => {
      const own = derived(valueOfForm(form), target);
      const call = this.callAt(scope.at(node).at(form.kind === 'array' ? 'list' : form.kind), args, own);
      if (isSpread && !takesAnyCount(form, name)) return callUnseen({ ...call, args: [...args, method ?? own] });
      if (node.type === 'NewExpression')
        return form instanceof BuiltIn ? callBuiltIn(`new:${form.name}`, call) : callUnseen(call);
      if (!method) return this.apply(own, { ...call, receiver: NOTHING });
      if (name && hasBuiltInMethod(form, name))
        return this.effects.under(derived(target, ...(isSpread ? args : [])), () => callMethod(form, name, call));
      return this.apply(name ? this.link(this.effects.read(own, name), isOptional) : method, call);
    });
  }
}

/** Whether a method treats all of its arguments alike, so that one value can stand for a spread list. */
const takesAnyCount = (form: Form, name: string): boolean =>
  form instanceof BuiltIn
    ? /^(Math|console)$/.test(form.name)
    : form.kind === 'array' && /^(concat|push|unshift)$/.test(name);

const hasBuiltInMethod = (form: Form, name: string): boolean =>
  OPAQUE.includes(form.kind as 'data') ||
  (form.kind !== 'function' && isInherited(form, name) && !(form instanceof Container && form.names().includes(name)));

/** A machine that reads the value back has outer state, which the check reports. */
function writesStorage({ callee }: NodeOf<'CallExpression' | 'NewExpression'>, scope: Scope): boolean {
  const path = pathOf(callee) ?? [];
  return STORAGE_WRITE.test(withoutGlobalObject(path.join('.'))) && !scope.read(path[0] ?? '');
}

const STORAGE_WRITE = /^(local|session)Storage\.(setItem|removeItem|clear)$/;
