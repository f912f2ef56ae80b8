import type { AnyNode, Identifier, ObjectExpression, ReturnStatement } from 'acorn';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { astChildren, isFunctionNode, nodesIn, propertyKeyName } from '../code/source.ts';
import { asRecord } from '../values/as-record.ts';
import { entryOf } from '../values/memoize.ts';
import { calledNameOf, calleeOf, lineOf, ModuleSyntax } from './module-syntax.ts';

export interface SourceLine {
  readonly file: string;
  readonly line: number;
}

/** A part of a chart: a state, and the keys that lead on from its config, as in `['on', 'SAVE', 1]`. */
export interface ChartPart {
  readonly state: AnyStateNode;
  readonly keys: readonly (string | number)[];
}

interface Code {
  readonly syntax: ModuleSyntax;
  readonly node: AnyNode;
  /** Set if the value may come from other code. */
  readonly isDoubtful?: boolean;
}

const doubted = (code: Code): Code => ({ ...code, isDoubtful: true });
const sourceLineOf = ({ syntax, node }: Code): SourceLine => ({ file: syntax.file, line: lineOf(node) });

/** The most modules to search for a machine, and the most references to follow to a value. */
const MAX_MODULES = 100;
const MAX_REFERENCES = 20;

/**
 * Finds the parts of a machine and of its children in the source code.
 * XState records no positions, so configs are recognised by their keys.
 */
export class ChartSource {
  readonly #file: string;
  readonly #name: string;
  readonly #machine: AnyStateMachine | undefined;
  readonly #modules = new Map<string, ModuleSyntax | undefined>();
  readonly #configs = new Map<AnyStateNode, Code | undefined>();

  /** `name` is the machine's export or variable. With `machine`, a similar child is not taken for it. */
  constructor(file: string, name: string, machine?: AnyStateMachine) {
    this.#machine = machine;
    this.#file = file;
    this.#name = name;
  }

  /** Returns the line of a part. If code computes the part, it is the line of the nearest written part around it. */
  locate(part: ChartPart): SourceLine {
    const code = this.#follow(part);
    return code ? sourceLineOf(code) : { file: this.#file, line: 1 };
  }

  /** Returns the line of a part, unless code computes the part or may replace it. */
  locateExactly(part: ChartPart): SourceLine | undefined {
    const code = this.#follow(part);
    return code && !code.isDoubtful ? sourceLineOf(code) : undefined;
  }

  #follow({ state, keys }: ChartPart): Code | undefined {
    const { root } = state.machine;
    const config = entryOf(this.#configs, root, () => this.#findConfig(root));
    const start = config ?? this.#named(this.#file, this.#name);
    if (!start) return undefined;
    let code = config ?? doubted(start);
    let value: unknown = root.config;
    for (const key of [...state.path.flatMap((name) => ['states', name]), ...keys]) {
      const inner = this.#part(code, key, value);
      if (!inner) return doubted(code);
      code = code.isDoubtful ? doubted(inner) : inner;
      value = typeof key === 'number' ? [value].flat()[key] : asRecord(value)[key];
    }
    return code;
  }

  #module(file: string): ModuleSyntax | undefined {
    return entryOf(this.#modules, file, () => ModuleSyntax.of(file));
  }

  #named(file: string, name: string, visited: readonly string[] = []): Code | undefined {
    const syntax = visited.includes(file) ? undefined : this.#module(file);
    if (!syntax) return undefined;
    const node = syntax.exports.get(name) ?? syntax.declarationOf(name);
    if (node) return { syntax, node };
    return syntax.reexportedFiles().flatMap((each) => this.#named(each, name, [...visited, file]) ?? [])[0];
  }

  /** Tries the config that the machine's name leads to, and then those of the module and its imports, nearest first. */
  #findConfig(root: AnyStateNode): Code | undefined {
    const [name = '', ...fields] = this.#name.split('.');
    const named = fields.reduce((code, field) => code && this.#part(code, field, {}), this.#named(this.#file, name));
    const isChild = this.#machine !== undefined && this.#machine.config !== root.machine.config;
    if (named && !isChild && this.#fits(named, root)) return this.#resolve(named);
    const parent = isChild && named && this.#resolve(named).node;
    const found = new Map<AnyNode, Code>();
    const files = new Set([this.#file]);
    for (const file of files) {
      const syntax = this.#module(file);
      if (!syntax) continue;
      for (const node of syntax.nodes.filter((each) => calledNameOf(each) === 'createMachine')) {
        const config = this.#resolve({ syntax, node });
        if (config.node !== parent && this.#fits(config, root)) found.set(config.node, config);
      }
      if (found.size > 0 && !this.#machine) break;
      for (const each of syntax.importedFiles()) if (files.size < MAX_MODULES) files.add(each);
    }
    const [first] = found.values();
    const whole = [...found.values()].filter((each) => this.#writesStatesOf(each, root));
    return whole.length === 1 ? whole[0] : first && doubted(first);
  }

  /** Whether a config names each state of the first level, and only events that the state has. */
  #writesStatesOf(code: Code, { config, states }: AnyStateNode): boolean {
    const written = this.#part(code, 'states', config);
    return Object.values(states).every(({ key, transitions }) => {
      const state = written && this.#part(written, key, config.states);
      const on = state && this.#part(state, 'on', {});
      return state && (!on || [...this.#fields(on, {}).keys()].every((event) => transitions.has(event)));
    });
  }

  /** Whether a written config has the id of a state, and only states and events that the state has. */
  #fits(code: Code, { config, states, transitions }: AnyStateNode): boolean {
    if (this.#resolve(code).node.type !== 'ObjectExpression') return false;
    const fields = this.#fields(code, {});
    const id = fields.get('id');
    const written = id && this.#resolve(id).node;
    const keysOf = (field: Code | undefined) => (field ? [...this.#fields(field, {}).keys()] : []);
    return (
      (written ? written.type !== 'Literal' || written.value === config.id : config.id === undefined) &&
      fields.has('states') === (config.states !== undefined) &&
      keysOf(fields.get('states')).every((key) => key in states) &&
      (fields.has('states') || keysOf(fields.get('on')).every((key) => transitions.has(key)))
    );
  }

  /** Returns a field or an element. XState takes a single value in place of a list. */
  #part(code: Code, key: string | number, value: unknown): Code | undefined {
    if (typeof key === 'string') return this.#fields(code, value).get(key);
    const { syntax, node } = this.#resolve(code);
    if (node.type !== 'ArrayExpression') return code;
    const element = node.elements.find((each, index) => index === key || each?.type === 'SpreadElement');
    return element ? { syntax, node: element, isDoubtful: element.type === 'SpreadElement' } : undefined;
  }

  /** Returns the properties of an object. `value` is the object at run time, whose order gives the computed keys. */
  #fields(code: Code, value: unknown, depth = 0): ReadonlyMap<string, Code> {
    const { syntax, node } = this.#resolve(code);
    const properties: ObjectExpression['properties'] =
      node.type === 'ObjectExpression' && depth < MAX_REFERENCES ? node.properties : [];
    const keys = Object.keys(asRecord(value));
    // JavaScript sorts the keys that are integers.
    const isInOrder = keys.length === properties.length && (keys.length === 1 || !/^\d+$/.test(keys[0] ?? ''));
    const lastUnknown = properties.findLastIndex((each) => this.#hidesKeys({ syntax, node: each }, depth));
    const fieldsOf = (each: (typeof properties)[number], index: number): [string, Code][] => {
      if (each.type === 'SpreadElement') return [...this.#fields({ syntax, node: each.argument }, {}, depth + 1)];
      const key = each.computed ? isInOrder && keys[index] : propertyKeyName(each.key);
      return typeof key === 'string' ? [[key, { syntax, node: each }]] : [];
    };
    return new Map(
      properties.flatMap((each, index) =>
        fieldsOf(each, index).map(([key, field]) => [key, index < lastUnknown ? doubted(field) : field] as const),
      ),
    );
  }

  /** Whether a property spreads an object that is not written out, and so may replace any earlier property. */
  #hidesKeys({ syntax, node }: Code, depth: number): boolean {
    if (node.type !== 'SpreadElement') return false;
    const spread = this.#resolve({ syntax, node: node.argument });
    if (spread.node.type !== 'ObjectExpression' || depth >= MAX_REFERENCES) return true;
    return spread.node.properties.some((each) => this.#hidesKeys({ ...spread, node: each }, depth + 1));
  }

  /** Follows variables, imports and calls to the expression that writes a value. */
  #resolve(code: Code, depth = 0): Code {
    const { syntax, node } = code;
    if (depth === MAX_REFERENCES) return code;
    const imported = syntax.importOf(node);
    const origin = originOf(code);
    const next = imported?.file ? this.#named(imported.file, imported.name) : origin && { syntax, node: origin };
    return next ? this.#resolve(next, depth + 1) : code;
  }
}

/**
 * Returns the node of the same module from which a node takes its value.
 * A function stands for its result, and a machine for its config.
 */
function originOf({ syntax, node }: Code): AnyNode | null | undefined {
  if (isFunctionNode(node)) return node.body;
  switch (node.type) {
    case 'Identifier':
      return isParameter(syntax, node) ? undefined : syntax.declarationOf(node.name, node);
    case 'VariableDeclarator':
      return node.id.type === 'Identifier' ? node.init : undefined;
    case 'Property':
      return node.value;
    case 'AssignmentExpression':
      return node.right;
    case 'BlockStatement': {
      const returns = returnsIn(node);
      return returns.length === 1 ? returns[0]?.argument : undefined;
    }
    case 'CallExpression':
      if (/^create(Machine|StateConfig|Actor)$/.test(calledNameOf(node))) return node.arguments[0];
      return /^(provide|start)$/.test(calledNameOf(node)) ? astChildren(node.callee)[0] : calleeOf(node);
    default:
      return undefined;
  }
}

const isParameter = (syntax: ModuleSyntax, node: Identifier): boolean =>
  syntax
    .ancestorsOf(node)
    .flatMap((each) => (isFunctionNode(each) ? each.params.flatMap((param) => nodesIn(param)) : []))
    .some((each) => each.type === 'Identifier' && each.name === node.name);

function returnsIn(node: AnyNode): readonly ReturnStatement[] {
  if (node.type === 'ReturnStatement') return [node];
  return isFunctionNode(node) ? [] : astChildren(node).flatMap(returnsIn);
}
