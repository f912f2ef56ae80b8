import { readFileSync } from 'node:fs';
import { unlessThrown } from '@synod/statechart/internal';
import type { Expression, Node } from 'typescript/ast';
import type { Program } from 'typescript/sync';

type Syntax = typeof import('typescript/ast');

const SPAWN = /\bspawn(Child)?\b/;
const LIBRARY_FILE = /\.d\.[cm]?ts$|[\\/]node_modules[\\/]/;

/** Finds the logics that a program passes to `spawn` or `spawnChild`. They do not appear in a machine's type. */
export function spawnedLogicsIn(syntax: Syntax, program: Program): readonly Expression[] {
  const found: Expression[] = [];
  const visit = (node: Node): void => {
    if (syntax.isCallExpression(node) && node.arguments[0]) {
      const called = syntax.isPropertyAccessExpression(node.expression) ? node.expression.name : node.expression;
      if (syntax.isIdentifier(called) && SPAWN.test(called.text)) found.push(node.arguments[0]);
    }
    node.forEachChild((child) => visit(child));
  };
  for (const name of program.getSourceFileNames()) {
    // Reading a file's text is much faster than getting its syntax from the compiler.
    if (LIBRARY_FILE.test(name) || !SPAWN.test(unlessThrown(() => readFileSync(name, 'utf8')) ?? '')) continue;
    const source = program.getSourceFile(name);
    if (source) visit(source);
  }
  return found;
}
