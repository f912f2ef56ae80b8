import type { AnyNode, ObjectExpression } from 'acorn';
import type { AnyStateNode } from 'xstate';
import { astChildren, isFunctionNode, propertyKeyName } from '../code/source.ts';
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
}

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
  readonly #modules = new Map<string, ModuleSyntax | undefined>();
  readonly #configs = new Map<AnyStateNode, Code | undefined>();

  /** `name` is the machine's export or variable. */
  constructor(file: string, name: string) {
    this.#file = file;
    this.#name = name;
  }

  /** Returns the line of a part. If code computes the part, it is the line of the nearest written part around it. */
  locate({ state, keys }: ChartPart): SourceLine {
    const { root } = state.machine;
    let code = entryOf(this.#configs, root, () => this.#findConfig(root)) ?? this.#named(this.#file, this.#name);
    let value: unknown = root.config;
    for (const key of [...state.path.flatMap((name) => ['states', name]), ...keys]) {
      const inner = code && this.#part(code, key, value);
      if (!inner) break;
      code = inner;
      value = typeof key === 'number' ? [value].flat()[key] : asRecord(value)[key];
    }
    return code ? { file: code.syntax.file, line: lineOf(code.node) } : { file: this.#file, line: 1 };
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
    if (named && this.#fits(named, root)) return this.#resolve(named);
    const files = new Set([this.#file]);
    for (const file of files) {
      const syntax = this.#module(file);
      if (!syntax) continue;
      const node = syntax.nodes.find(
        (each) => calledNameOf(each) === 'createMachine' && this.#fits({ syntax, node: each }, root),
      );
      if (node) return this.#resolve({ syntax, node });
      for (const each of syntax.importedFiles()) if (files.size < MAX_MODULES) files.add(each);
    }
    return undefined;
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
    return element ? { syntax, node: element } : undefined;
  }

  /** Returns the properties of an object. `value` is the object at run time, whose order gives the computed keys. */
  #fields(code: Code, value: unknown, depth = 0): ReadonlyMap<string, Code> {
    const { syntax, node } = this.#resolve(code);
    const properties: ObjectExpression['properties'] =
      node.type === 'ObjectExpression' && depth < MAX_REFERENCES ? node.properties : [];
    const keys = Object.keys(asRecord(value));
    // JavaScript sorts the keys that are integers.
    const isInOrder = keys.length === properties.length && (keys.length === 1 || !/^\d+$/.test(keys[0] ?? ''));
    return new Map(
      properties.flatMap((each, index): [string, Code][] => {
        if (each.type === 'SpreadElement') return [...this.#fields({ syntax, node: each.argument }, {}, depth + 1)];
        const key = each.computed ? isInOrder && keys[index] : propertyKeyName(each.key);
        return typeof key === 'string' ? [[key, { syntax, node: each }]] : [];
      }),
    );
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
      return syntax.declarationOf(node.name, node);
    case 'VariableDeclarator':
      return node.id.type === 'Identifier' ? node.init : undefined;
    case 'Property':
      return node.value;
    case 'AssignmentExpression':
      return node.right;
    case 'BlockStatement':
      return astChildren(node).find((each) => each.type === 'ReturnStatement')?.argument;
    case 'CallExpression':
      if (/^create(Machine|StateConfig|Actor)$/.test(calledNameOf(node))) return node.arguments[0];
      return /^(provide|start)$/.test(calledNameOf(node)) ? astChildren(node.callee)[0] : calleeOf(node);
    default:
      return undefined;
  }
}
