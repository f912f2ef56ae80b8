import type { AnyNode, AssignmentExpression } from 'acorn';
import { isFunctionNode, propertyKeyName } from '../../code/source.ts';
import { calledNameOf, dottedNameOf, exportNameOf, type ModuleSyntax } from '../module-syntax.ts';

/** The export or top-level variable through which `loadMachine` reaches a machine. */
export interface MachineHolder {
  readonly name: string;
  readonly isFactory: boolean;
}

/** How an expression holds a machine: in these fields, and perhaps as the result of a function. */
interface Nesting {
  readonly fields: readonly string[];
  readonly isFactory: boolean;
}

const SAME_VALUE = /^(Await|Conditional|Logical|Sequence|Object)Expression$/;
/** Functions whose result holds the machine that they get. */
const WRAPPERS = /^(createActor|interpret|freeze)$/;
const METHODS = /^(provide|start|withConfig|withContext)$/;
const IDENTIFIER = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u;

/** Follows the value of an expression to the top level of its module. Undefined if it does not get there. */
export function holderOf(
  syntax: ModuleSyntax,
  node: AnyNode,
  nesting: Nesting = { fields: [], isFactory: false },
): MachineHolder | undefined {
  const around = syntax.ancestorsOf(node);
  const [parent, outer] = around;
  if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration')
    return variableHolder(syntax, node, node.id?.name, nesting);
  switch (parent?.type) {
    case 'MemberExpression':
      return outer && METHODS.test(calledNameOf(outer)) ? holderOf(syntax, outer, nesting) : undefined;
    case 'CallExpression':
      return WRAPPERS.test(calledNameOf(parent)) ? holderOf(syntax, parent, nesting) : undefined;
    case 'Property': {
      const key = (!parent.computed && parent.value === node && propertyKeyName(parent.key)) || '';
      return IDENTIFIER.test(key) ? holderOf(syntax, parent, within(key, nesting)) : undefined;
    }
    case 'ReturnStatement':
    case 'ArrowFunctionExpression':
      return factoryHolder(syntax, around.find(isFunctionNode), nesting);
    case 'PropertyDefinition':
      return parent.static ? undefined : classHolder(syntax, parent.key, nesting);
    case 'VariableDeclarator':
      return variableHolder(syntax, parent, dottedNameOf(parent.id), nesting);
    case 'AssignmentExpression':
      return assignedHolder(syntax, parent, nesting);
    default:
      return parent && SAME_VALUE.test(parent.type) ? holderOf(syntax, parent, nesting) : undefined;
  }
}

const within = (field: string, nesting: Nesting): Nesting => ({ ...nesting, fields: [field, ...nesting.fields] });

function factoryHolder(syntax: ModuleSyntax, factory: AnyNode | undefined, { fields, isFactory }: Nesting) {
  const isUsable = factory && !isFactory && ['', 'machine'].includes(fields.join('.'));
  return isUsable ? holderOf(syntax, factory, { fields: [], isFactory: true }) : undefined;
}

function classHolder(syntax: ModuleSyntax, field: AnyNode, nesting: Nesting) {
  const owner = syntax.ancestorsOf(field).find(({ type }) => /^Class(Declaration|Expression)$/.test(type));
  return factoryHolder(syntax, owner, within(propertyKeyName(field) ?? '#', nesting));
}

function assignedHolder(syntax: ModuleSyntax, assignment: AssignmentExpression, nesting: Nesting) {
  const { left } = assignment;
  const { fields, isFactory } = nesting;
  if (left.type === 'MemberExpression' && left.object.type === 'ThisExpression')
    return classHolder(syntax, left.property, nesting);
  const target = dottedNameOf(left);
  const name = exportNameOf(target);
  if (name === undefined) return variableHolder(syntax, assignment, target, nesting);
  if (fields.length === 0) return { name, isFactory };
  return { name: [syntax.declarationOf(name) ? name : target, ...fields].join('.'), isFactory };
}

/** Follows a variable that gets its value at `node`. */
function variableHolder(
  syntax: ModuleSyntax,
  node: AnyNode,
  name: string | undefined,
  nesting: Nesting,
): MachineHolder | undefined {
  if (name === undefined) return undefined;
  const scope = syntax.ancestorsOf(node).find(isFunctionNode);
  if (scope)
    return syntax.nodes
      .filter((each) => each.start >= node.end && each.end <= scope.end && dottedNameOf(each) === name)
      .flatMap((use) => holderOf(syntax, use, nesting) ?? [])[0];
  const [root = ''] = name.split('.');
  if (!syntax.declarationOf(root) || syntax.declarationOf(root) !== syntax.declarationOf(root, node)) return undefined;
  const path = [name, ...nesting.fields].join('.');
  const [exported = path] = [...syntax.exports].find(([, value]) => dottedNameOf(value) === path) ?? [];
  return { name: exported, isFactory: nesting.isFactory };
}
