import type { ESTree } from 'vite';
import { MACHINE_REGISTRY } from '../record/machine-registry.ts';
import { DRAWING_FILES } from './watch-load.ts';

/**
 * Makes a module register its top-level machines, so that a copied test can import them. All code stays on its line,
 * which keeps the source map valid.
 */
export function registerMachines(code: string, file: string, { body }: ESTree.Program): string {
  const exportNames = new Map<string, string>();
  const values: { readonly local: string; readonly node: ESTree.Node }[] = [];
  for (const statement of body) {
    if (statement.type === 'ExportDefaultDeclaration') {
      const node = statement.declaration;
      exportNames.set(node.type === 'Identifier' ? node.name : 'default', 'default');
      values.push({ local: 'default', node });
    }
    const isExport = statement.type === 'ExportNamedDeclaration';
    for (const { local, exported } of isExport && !statement.source ? statement.specifiers : [])
      if ('name' in local && 'name' in exported) exportNames.set(local.name, exported.name);
    const declaration = isExport ? statement.declaration : statement;
    for (const { id, init } of declaration?.type === 'VariableDeclaration' ? declaration.declarations : []) {
      if (id.type !== 'Identifier' || !init) continue;
      if (isExport) exportNames.set(id.name, id.name);
      values.push({ local: id.name, node: init });
    }
  }
  let result = code;
  for (const { local, node } of values.toReversed()) {
    if (node.type !== 'CallExpression') continue;
    const call = `__synodRegister(${code.slice(node.start, node.end)}, ${JSON.stringify(exportNames.get(local))})`;
    result = result.slice(0, node.start) + call + result.slice(node.end);
  }
  return `${result}
function __synodRegister(machine, name) {
  const machines = (globalThis[Symbol.for(${JSON.stringify(MACHINE_REGISTRY)})] ??= new WeakMap());
  if (Object.hasOwn(machine ?? {}, 'implementations') && machine.config && !machines.get(machine.config)?.name)
    machines.set(machine.config, { file: ${JSON.stringify(file)}, name, implementations: machine.implementations, drawingFiles: [...${DRAWING_FILES}] });
  return machine;
}
`;
}
