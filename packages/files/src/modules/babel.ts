import { tsProjectOf } from './tsconfig.ts';

/** The parts of Babel that these plugins use. */
interface Node {
  readonly type: string;
  value?: unknown;
  readonly [field: string]: unknown;
}
interface Path {
  readonly node: Node;
  traverse(visitor: Readonly<Record<string, (path: Path) => void>>): void;
  replaceWith(node: unknown): void;
}
interface Babel {
  readonly types: { valueToNode(value: unknown): unknown };
  readonly template: { expression(code: string): (parts: Readonly<Record<string, unknown>>) => Node };
}
interface File {
  readonly opts: { readonly sourceFileName: string };
  readonly path: Path;
  readonly ast: { readonly comments: { readonly type: 'CommentBlock'; readonly value: string }[] };
}

/** A Babel plugin that imitates Vite: it rewrites imports with `targetOf`, and fills in `import.meta.env`. */
export const bundlerPlugin =
  (targetOf: (specifier: string, importer: string) => string, envOf: (file: string) => object) =>
  ({ types }: Babel): object => ({
    name: 'bundler',
    pre({ opts: { sourceFileName }, ast: { comments } }: File) {
      if (comments.some(({ value }) => /@jsx/.test(value))) return;
      const { jsxSource } = tsProjectOf(sourceFileName);
      // Add a pragma to the file, because Babel's options are shared by all files.
      const value = jsxSource === undefined ? '@jsxRuntime classic' : `@jsxImportSource ${jsxSource}`;
      comments.push({ type: 'CommentBlock', value });
    },
    visitor: {
      Program(program: Path, { file }: { readonly file: File }) {
        const filename = file.opts.sourceFileName;
        const lead = (source: unknown) => {
          const literal = source as Node | null | undefined;
          if (literal?.type === 'StringLiteral') literal.value = targetOf(String(literal.value), filename);
        };
        program.traverse({
          'ImportDeclaration|ExportNamedDeclaration|ExportAllDeclaration': ({ node }) => lead(node.source),
          ImportExpression: ({ node }) => lead(node.source),
          TSExternalModuleReference: ({ node }) => lead(node.expression),
          CallExpression: ({ node }) => {
            const { type, name } = node.callee as Node;
            if (type === 'Import' || name === 'require') lead((node.arguments as readonly Node[])[0]);
          },
          MemberExpression: (path) => {
            const { object, property } = path.node as Node & { readonly object: Node; readonly property: Node };
            if (object.type !== 'MetaProperty') return;
            if (property.name === 'env') path.replaceWith(types.valueToNode(envOf(filename)));
            if (property.name === 'hot') path.replaceWith(types.valueToNode(undefined));
          },
        });
      },
    },
  });

/**
 * Calls field decorators after the class is defined, as TypeScript does.
 * Babel's own transform needs another plugin for them, which jiti lacks.
 */
export const fieldDecoratorsPlugin = ({ template }: Babel): object => {
  const call = template.expression('DECORATOR(this.prototype, KEY)');
  const callStatic = template.expression('DECORATOR(this, KEY)');
  return {
    name: 'field-decorators',
    pre({ path }: File) {
      path.traverse({
        ClassBody: ({ node }) => {
          const members = node.body as Node[];
          const calls = members.flatMap((member) => {
            if (member.type !== 'ClassProperty' || !Array.isArray(member.decorators)) return [];
            const decorators = member.decorators as readonly Node[];
            const key = member.key as Node;
            const KEY =
              key.type === 'Identifier' && !member.computed ? { type: 'StringLiteral', value: key.name } : key;
            Object.assign(member, { decorators: null });
            return decorators.toReversed().map(({ expression }) => ({
              type: 'ExpressionStatement',
              expression: (member.static ? callStatic : call)({ DECORATOR: expression, KEY }),
            }));
          });
          if (calls.length > 0) members.push({ type: 'StaticBlock', body: calls });
        },
      });
    },
  };
};
