import type { AnyNode, CallExpression, MemberExpression } from 'acorn';
import { bindPattern } from '../../code/bind.ts';
import { followCall, isCallerCall } from '../../code/called.ts';
import { CALLER_TERM } from '../../code/caller.ts';
import { astChildren, isFunctionNode, propertyKeyName } from '../../code/source.ts';
import { constantTerm, elementTerm, encodeFieldPath, type FieldTerm, type SymbolicTerm } from '../../code/term.ts';
import { pathStartsWith } from '../infer/facts.ts';
import { constantElements, initialiserTerm, resolveTerm } from '../infer/resolve.ts';
import { collectionValues } from '../lookup.ts';

type Path = readonly string[];
type Names = Map<string, SymbolicTerm>;

/** A field of the caller, with the operands that code compares it with. */
export interface CallerField {
  readonly path: Path;
  readonly constants: Set<unknown>;
  /** Fields of the context and of the event, by their text. */
  readonly related: Map<string, FieldTerm>;
  isOrdered: boolean;
  isTested: boolean;
  isStored: boolean;
}

/** The use of an expression's value: a test for truth, one that is recorded elsewhere, an unknown one, or a place in the context. */
export type ValueUse = 'test' | 'recorded' | 'unknown' | Path;

const isPlainField = (term: SymbolicTerm): term is FieldTerm => term?.kind === 'field' && term.through.length === 0;
const isStep = (term: SymbolicTerm): boolean => term?.kind === 'shape' && term.fields.has('send');
const inside = (use: ValueUse, key: string): ValueUse => (typeof use === 'string' ? use : [...use, key]);

/** Longer paths come from code that nests a stored caller again and again. */
const MAX_PATH = 6;

/** Finds how code uses callers, including those that it has stored in the context. */
export class CallerUses {
  readonly fields = new Map<string, CallerField>();
  /** The places in the context that hold a part of a caller. */
  readonly stored = new Map<string, { readonly place: Path; readonly part: Path }>();
  /** The calls of `callerOf` that were analysed. */
  readonly calls = new Set<AnyNode>();
  /** Whether the code only copies and compares callers. A few callers then stand for all others. */
  isUnderstood = true;

  field(path: Path): CallerField {
    const flags = { isOrdered: false, isTested: false, isStored: false };
    const key = encodeFieldPath(path);
    const field = this.fields.get(key) ?? { path, constants: new Set(), related: new Map(), ...flags };
    this.fields.set(key, field);
    return field;
  }

  /** For a statement, `use` is that of the function's result. */
  visit(node: AnyNode, names: Names, use: ValueUse): void {
    const visit = (each: AnyNode | null | undefined, as = use) => void (each && this.visit(each, names, as));
    switch (node.type) {
      case 'Identifier':
        return this.#use(resolveTerm(node, names), use);
      case 'MemberExpression':
        return this.#member(node, names, use);
      case 'CallExpression':
        return this.#call(node, names, use);
      case 'VariableDeclarator':
        if (!node.init) return;
        visit(node.init, this.#isResolved(node.init, names) ? 'recorded' : 'unknown');
        return bindPattern(node.id, initialiserTerm(node.init, new Map(names)), names);
      case 'BinaryExpression':
        if (!/^([!=]==?|[<>]=?)$/.test(node.operator)) break;
        return this.#comparison(node.left, node.right, names, /[<>]/.test(node.operator));
      case 'SwitchStatement':
        for (const { test, consequent } of node.cases) {
          if (test) this.#comparison(node.discriminant, test, names, false);
          for (const each of consequent) visit(each);
        }
        return;
      case 'UnaryExpression':
        return visit(node.argument, node.operator === '!' ? 'test' : 'unknown');
      case 'LogicalExpression':
        visit(node.left, node.operator === '&&' ? 'test' : use);
        return visit(node.right, use === 'recorded' ? 'unknown' : use);
      case 'IfStatement':
      case 'ConditionalExpression':
        visit(node.test, 'test');
        visit(node.consequent);
        return visit(node.alternate);
      case 'Property':
        if (node.computed) visit(node.key, 'unknown');
        return visit(node.value, inside(use, (!node.computed && propertyKeyName(node.key)) || '*'));
      case 'ArrayExpression':
        for (const each of node.elements) visit(each, each?.type === 'SpreadElement' ? use : inside(use, '*'));
        return;
    }
    const passesOn = /^((Block|Return)Statement|(Chain|Object)Expression|SpreadElement)$/.test(node.type);
    const inner = node.type === 'BlockStatement' || isFunctionNode(node) ? new Map(names) : names;
    for (const child of isFunctionNode(node) ? [node.body] : astChildren(node))
      this.visit(child, inner, passesOn ? use : 'unknown');
  }

  #isResolved(node: AnyNode, names: Names): boolean {
    return isPlainField(resolveTerm(node, names));
  }

  /** Returns the parts of a caller that a term can be. */
  #fieldsOf(term: SymbolicTerm): readonly CallerField[] {
    if (!isPlainField(term) || term.root !== 'context') return [];
    const { path } = term;
    const places = path[0] === CALLER_TERM.path[0] ? [{ place: CALLER_TERM.path, part: [] }] : this.stored.values();
    return [...places]
      .filter(({ place }) => pathStartsWith(path, place))
      .map(({ place, part }) => this.field([...part, ...path.slice(place.length)]));
  }

  #use(term: SymbolicTerm, use: ValueUse): void {
    if (term?.kind === 'shape' && use !== 'recorded' && use !== 'test' && !isStep(term))
      for (const [key, part] of term.fields) this.#use(part, inside(use, term.list ? '*' : key));
    for (const field of this.#fieldsOf(term)) {
      if (use === 'unknown') this.isUnderstood = false;
      else if (use === 'test') field.isTested = true;
      else if (use !== 'recorded') this.#store(use, field.path);
    }
    if (!isPlainField(term) || term.root !== 'context' || use === 'recorded' || use === 'test') return;
    // The value may be a list or an object that has callers in it.
    for (const { place, part } of [...this.stored.values()]) {
      if (!pathStartsWith(place, term.path)) continue;
      if (use === 'unknown') this.isUnderstood = false;
      else this.#store([...use, ...place.slice(term.path.length)], part);
    }
  }

  #store(place: Path, part: Path): void {
    this.field(part).isStored = true;
    if (place.length === 0 || place.length + part.length > MAX_PATH) this.isUnderstood = false;
    else this.stored.set(JSON.stringify([place, part]), { place, part });
  }

  #member(node: MemberExpression, names: Names, use: ValueUse): void {
    const [term, owner] = [resolveTerm(node, names), resolveTerm(node.object, names)];
    const isCount = propertyKeyName(node.property) === 'length' && this.#fieldsOf(owner).length === 0;
    const isPart = isPlainField(term) || owner?.kind === 'shape' || isCount;
    this.visit(node.object, names, isPart ? 'recorded' : 'unknown');
    this.#use(term, use);
    const passesStep =
      node.object.type === 'CallExpression' && node.object.arguments.some((each) => isStep(resolveTerm(each, names)));
    if (passesStep && !term && propertyKeyName(node.property) === 'by') this.#use(CALLER_TERM, 'unknown');
    if (!node.computed) return;
    const keys = owner?.kind === 'known' && this.#isResolved(node.property, names) && Object.keys(Object(owner.value));
    for (const key of keys || []) this.#compare(resolveTerm(node.property, names), constantTerm(key), false);
    this.visit(node.property, names, keys ? 'recorded' : 'unknown');
    if (this.#fieldsOf(owner).length > 0 && resolveTerm(node.property, names)?.kind !== 'known')
      this.isUnderstood = false;
  }

  #comparison(left: AnyNode, right: AnyNode, names: Names, isOrdered: boolean): void {
    const [a, b] = [resolveTerm(left, names), resolveTerm(right, names)];
    this.#compare(a, b, isOrdered);
    this.#compare(b, a, isOrdered);
    for (const each of [left, right]) this.visit(each, names, this.#isResolved(each, names) ? 'recorded' : 'unknown');
  }

  #compare(term: SymbolicTerm, other: SymbolicTerm, isOrdered: boolean): void {
    for (const field of this.#fieldsOf(term)) {
      field.isOrdered ||= isOrdered;
      const isCaller = (each: SymbolicTerm) => isPlainField(each) && each.path[0] === CALLER_TERM.path[0];
      if (other?.kind === 'known' && (!isOrdered || typeof other.value === 'number')) field.constants.add(other.value);
      else if (!isPlainField(other) || (isCaller(term) && isCaller(other))) this.isUnderstood = false;
      else if (!isCaller(other)) field.related.set([other.root, ...other.path].join('.'), other);
    }
  }

  #call(node: CallExpression, names: Names, use: ValueUse): void {
    if (isCallerCall(node, names)) {
      this.calls.add(node);
      return this.#use(CALLER_TERM, use);
    }
    const { callee, arguments: args } = node;
    const isFollowed = followCall(node, names, resolveTerm, (called) => {
      this.visit(called.syntax.body, new Map(called.names), use);
      return true;
    });
    const isMethod = callee.type === 'MemberExpression';
    const method = isMethod ? propertyKeyName(callee.property) : undefined;
    const isMembership = !isFollowed && isMethod && (method === 'includes' || method === 'has');
    if (isMembership && args[0]) this.#membership(resolveTerm(callee.object, names), resolveTerm(args[0], names));
    const isRead = (each: AnyNode) => this.#isResolved(each, names) || resolveTerm(each, names)?.kind === 'shape';
    const readsReceiver = isMethod && method !== 'matches' && method !== 'hasTag';
    for (const each of [...(readsReceiver ? [callee.object] : []), ...args])
      this.visit(each, names, (isFollowed || isMembership) && isRead(each) ? 'recorded' : 'unknown');
  }

  #membership(list: SymbolicTerm, item: SymbolicTerm): void {
    const isSet = list?.kind === 'known' && list.value instanceof Set;
    const constants = isSet ? collectionValues(list.value as object) : constantElements(list);
    const members =
      list?.kind === 'shape' ? list.fields.values() : (constants?.map(constantTerm) ?? [elementTerm(list)]);
    for (const member of members) {
      this.#compare(item, member, false);
      this.#compare(member, item, false);
    }
  }
}
