import type { AnyNode } from 'acorn';
import { isFunctionNode, propertyKeyName } from '../code/source.ts';
import { asRecord } from '../values/as-record.ts';
import { callBuiltIn } from './built-ins.ts';
import { valueOfConstant } from './constant.ts';
import { SPREAD } from './created.ts';
import { type Call, callUnseen, type FunctionEffects, isInherited, listOf, NEW_INSTANCE } from './effects.ts';
import { type Fact, factsOf, stableNameOf } from './facts.ts';
import { callMethod } from './methods.ts';
import { EACH, type Key } from './place.ts';
import { BuiltIn, Closure, type Scope, type Site } from './scope.ts';
import {
  Container,
  derived,
  either,
  FORMS,
  type Form,
  isOnly,
  keysOf,
  mapForms,
  mayBe,
  NOTHING,
  NULLISH,
  OPAQUE,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

export type NodeOf<T extends AnyNode['type']> = Extract<AnyNode, { type: T }>;

/** Evaluates expressions for all runs at once. */
export abstract class ExpressionInterpreter {
  readonly effects: FunctionEffects;
  protected facts: readonly Fact[] = [];
  /** What the current optional chain gives if it ends early. */
  #shortCut = NOTHING;

  constructor(effects: FunctionEffects) {
    this.effects = effects;
  }

  /** Calls each function that `callee` can be. */
  abstract apply(callee: Value, call: Call): Value;

  /** Stores a value in a variable, a field or a pattern. */
  protected abstract bind(target: AnyNode, value: Value, scope: Scope, isAssignment?: boolean): void;

  callAt(site: Site, args: readonly Value[], receiver = NOTHING): Call {
    const invoke: Call['invoke'] = (callee, passed) => this.apply(callee, this.callAt(site.at('callback'), passed));
    return { effects: this.effects, site, receiver, args, invoke };
  }

  protected evaluate(node: AnyNode, scope: Scope): Value {
    const value = this.#valueOf(node, scope);
    const isStable = node.type === 'Identifier' || this.effects.changed.value.forms.size === 0;
    const name = this.facts.length > 0 && isStable && stableNameOf(node, scope);
    return name ? without(value, ...this.facts.flatMap((fact) => (fact.name === name ? fact.excluded : []))) : value;
  }

  /** Evaluates code that runs only if a condition has some outcome. */
  protected branch<T>(condition: Value, known: readonly Fact[], work: () => T): T {
    const { facts } = this;
    this.facts = [...facts, ...known];
    const result = this.effects.under(condition, work);
    this.facts = facts;
    return result;
  }

  /** Evaluates the two sides of an `if` or of `?:`. */
  protected bothSides<TSide, T>(
    { test, consequent, alternate }: { test: AnyNode; consequent: TSide; alternate?: TSide },
    condition: Value,
    scope: Scope,
    work: (side: TSide) => T,
  ): readonly T[] {
    return this.effects.oneOf([true, false], (outcome) =>
      this.branch(condition, factsOf(test, outcome, scope), () => work((outcome ? consequent : alternate) as TSide)),
    );
  }

  /** Returns the keys that a member or property can have, and what the choice depends on. */
  protected keysIn(key: AnyNode, isComputed: boolean, scope: Scope): { keys: readonly Key[]; choice: Value } {
    if (!isComputed || key.type === 'Literal') return { keys: [propertyKeyName(key) ?? EACH], choice: NOTHING };
    const value = this.evaluate(key, scope);
    return {
      keys: [...new Set([...value.forms].map(({ text }) => text ?? EACH))],
      choice: this.effects.convert(value),
    };
  }

  protected readField(owner: Value, key: AnyNode, isComputed: boolean, scope: Scope): Value {
    const { keys, choice } = this.keysIn(key, isComputed, scope);
    if (mayBe(owner, 'code')) this.effects.risk(choice);
    return derived(either(...keys.map((each) => this.effects.read(owner, each))), owner, choice);
  }

  #valueOf(node: AnyNode, scope: Scope): Value {
    const evaluate = (part: AnyNode) => this.evaluate(part, scope);
    if (isFunctionNode(node)) return scope.at(node).keep('closure', () => valueOfForm(new Closure(node, scope)));
    switch (node.type) {
      case 'Literal':
        return scope.keep(node, () => valueOfLiteral(node));
      case 'Identifier':
        if (!scope.read(node.name)) this.effects.risk();
        return scope.read(node.name) ?? FORMS.code;
      case 'TemplateLiteral':
        return derived(FORMS.string, this.effects.convert(...node.expressions.map(evaluate)));
      case 'ArrayExpression':
        return this.#list(node.elements, scope.at(node), scope);
      case 'ObjectExpression':
        return this.#object(node, scope);
      case 'MemberExpression':
        return this.readField(this.#link(evaluate(node.object), node.optional), node.property, node.computed, scope);
      case 'ChainExpression':
        return this.#chain(node.expression, scope);
      case 'CallExpression':
      case 'NewExpression':
        return this.#call(node, scope);
      case 'SequenceExpression':
        return node.expressions.map(evaluate).at(-1) as Value;
      case 'UnaryExpression':
        return this.#unary(node, scope);
      case 'BinaryExpression':
      case 'LogicalExpression':
        return this.#binary(node.operator, node, scope);
      case 'ConditionalExpression': {
        const test = evaluate(node.test);
        return derived(either(...this.bothSides(node, test, scope, evaluate)), test);
      }
      case 'UpdateExpression':
        return this.#assign(node.argument, this.#arithmetic(evaluate(node.argument)), scope);
      case 'AssignmentExpression': {
        const operator = node.operator.slice(0, -1);
        return this.#assign(node.left, operator ? this.#binary(operator, node, scope) : evaluate(node.right), scope);
      }
      default:
        return this.unknown(node, scope);
    }
  }

  /** Evaluates syntax that has no model. */
  protected unknown(_node: AnyNode, _scope: Scope): Value {
    this.effects.giveUp();
    return FORMS.code;
  }

  #assign(target: AnyNode, value: Value, scope: Scope): Value {
    this.bind(target, value, scope, true);
    return value;
  }

  #chain(expression: AnyNode, scope: Scope): Value {
    const outer = this.#shortCut;
    this.#shortCut = NOTHING;
    const work = () => either(this.evaluate(expression, scope), this.#shortCut);
    const value = this.effects.maybe(() => this.effects.under(NOTHING, work));
    this.#shortCut = outer;
    return value;
  }

  /** Returns the forms with which a chain goes on. */
  #link(value: Value, isOptional: boolean): Value {
    if (!isOptional || !mayBe(value, ...NULLISH, ...OPAQUE)) return value;
    this.#shortCut = derived(FORMS.undefined, this.#shortCut, value);
    this.effects.control = derived(this.effects.control, value);
    return without(value, ...NULLISH);
  }

  #list(elements: readonly (AnyNode | null)[], site: Site, scope: Scope): Value {
    const lengths: Value[] = [];
    const items = elements.map((element) => {
      if (element?.type !== 'SpreadElement') return element ? this.evaluate(element, scope) : FORMS.undefined;
      const spread = this.evaluate(element.argument, scope);
      lengths.push(keysOf(spread));
      return this.effects.iterate(spread);
    });
    return listOf(site, either(...items), ...lengths);
  }

  #object(node: NodeOf<'ObjectExpression'>, scope: Scope): Value {
    const object = scope.at(node).create('object');
    for (const [index, property] of node.properties.entries()) {
      const value = this.evaluate(property.type === 'Property' ? property.value : property.argument, scope);
      if (property.type === 'SpreadElement') {
        if (mayBe(value, 'code')) this.effects.touch(value);
        object.define(index, SPREAD, value);
        continue;
      }
      const { keys, choice } = this.keysIn(property.key, property.computed, scope);
      if (!property.computed) {
        object.define(index, keys[0] as Key, value);
        continue;
      }
      const computed = scope.at(property).create('object');
      for (const key of keys) computed.assign(key, derived(value, choice));
      object.layout.add(choice);
      object.define(index, SPREAD, valueOfForm(computed));
    }
    return valueOfForm(object);
  }

  /** An opaque operand may be a BigInt. */
  #arithmetic(...operands: readonly Value[]): Value {
    const isOpaque = operands.every((each) => mayBe(each, ...OPAQUE));
    return derived(either(FORMS.number, isOpaque ? FORMS.data : NOTHING), this.effects.convert(...operands));
  }

  #unary({ operator, argument }: NodeOf<'UnaryExpression'>, scope: Scope): Value {
    const value = this.evaluate(argument, scope);
    if (operator === 'delete') this.bind(argument, FORMS.absent, scope, true);
    if (operator === 'void') return FORMS.undefined;
    if (operator === 'typeof') return derived(FORMS.string, value);
    return operator === '!' || operator === 'delete' ? derived(FORMS.boolean, value) : this.#arithmetic(value);
  }

  #binary(operator: string, node: { readonly left: AnyNode; readonly right: AnyNode }, scope: Scope): Value {
    const left = this.evaluate(node.left, scope);
    if (!['&&', '||', '??'].includes(operator)) return this.#operate(operator, left, this.evaluate(node.right, scope));
    const facts = operator === '??' ? [] : factsOf(node.left, operator === '&&', scope);
    const right = this.effects.maybe(() => this.branch(left, facts, () => this.evaluate(node.right, scope)));
    return either(operator === '&&' ? without(left, 'object', 'array', 'date') : without(left, ...NULLISH), right);
  }

  #operate(operator: string, left: Value, right: Value): Value {
    const { effects } = this;
    if (/^[!=]==$/.test(operator) || (/^[!=]=$/.test(operator) && isOnly(right, ...NULLISH)))
      return effects.compare(left, right);
    if (operator === 'in' || operator === 'instanceof') {
      if (operator === 'in' ? !isOnly(right, 'object', 'array') : !isOnly(right, 'function')) effects.risk(left, right);
      return derived(FORMS.boolean, operator === 'in' ? effects.convert(left) : left, keysOf(right));
    }
    if (/^([<>]=?|[!=]=)$/.test(operator)) return effects.compareConverted(left, right, operator);
    const number = this.#arithmetic(left, right);
    if (operator !== '+' || isOnly(either(left, right), 'number', 'boolean', ...NULLISH)) return number;
    return (isOnly(left, 'string') || isOnly(right, 'string') ? derived : either)(FORMS.string, number);
  }

  #call(node: NodeOf<'CallExpression' | 'NewExpression'>, scope: Scope): Value {
    const { callee } = node;
    // esbuild wraps functions in `__name` to keep their names.
    if (asRecord(callee).name === '__name' && node.arguments[0]) return this.evaluate(node.arguments[0], scope);
    const member = node.type === 'CallExpression' && callee.type === 'MemberExpression' ? callee : undefined;
    const isOptional = node.type === 'CallExpression' && node.optional;
    const target = this.#link(this.evaluate(member?.object ?? callee, scope), member?.optional ?? isOptional);
    const method = member && this.#link(this.readField(target, member.property, member.computed, scope), isOptional);
    const isSpread = node.arguments.some(({ type }) => type === 'SpreadElement');
    const args = isSpread
      ? [this.effects.iterate(this.#list(node.arguments, scope.at(node).at('arguments'), scope))]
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
      return this.apply(name ? this.#link(this.effects.read(own, name), isOptional) : method, call);
    });
  }
}

function valueOfLiteral({ regex, value }: NodeOf<'Literal'>): Value {
  if (regex) return valueOfForm(NEW_INSTANCE);
  const kind = typeof value;
  return kind === 'number' || kind === 'boolean' ? valueOfForm({ kind, text: String(value) }) : valueOfConstant(value);
}

/** Whether a method treats all of its arguments alike, so that one value can stand for a spread list. */
const takesAnyCount = (form: Form, name: string): boolean =>
  form instanceof BuiltIn
    ? /^(Math|console)$/.test(form.name)
    : form.kind === 'array' && /^(concat|push|unshift)$/.test(name);

const hasBuiltInMethod = (form: Form, name: string): boolean =>
  OPAQUE.includes(form.kind as 'data') ||
  (form.kind !== 'function' && isInherited(form, name) && !(form instanceof Container && form.names().includes(name)));
