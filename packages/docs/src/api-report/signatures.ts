import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor';
import ts from 'typescript';
import { ROOT } from '../paths.ts';
import { byName } from './entries.ts';
import { type Exported, labelsOf } from './names.ts';

/** The declarations of the public names of the package in `folder`, and of all types that they reach. */
export function signaturesReport(folder: string, all: readonly Exported[]): string {
  mkdirSync(join(folder, '.synod'), { recursive: true });
  const work = mkdtempSync(join(folder, '.synod/api-'));
  try {
    return formatted(sorted(extracted(folder, work, all)));
  } finally {
    rmSync(work, { recursive: true });
  }
}

/** API Extractor takes one entry point. A run for each import path would repeat the shared types in every report. */
function extracted(folder: string, work: string, all: readonly Exported[]): string {
  const index = join(work, 'index.d.ts');
  const lines = [...labelsOf(all).values()].map(({ name, label, entry }) => {
    const path = relative(work, entry.file).replace(/\.d\.ts$/, '.js');
    return `export { ${name} as ${label} } from ${JSON.stringify(path)};\n`;
  });
  writeFileSync(index, lines.join(''));
  const compilerOptions = { module: 'NodeNext', target: 'ESNext', strict: true, skipLibCheck: true, types: ['node'] };
  const config = ExtractorConfig.prepare({
    packageJsonFullPath: join(folder, 'package.json'),
    configObjectFullPath: undefined,
    configObject: {
      projectFolder: folder,
      mainEntryPointFilePath: index,
      newlineKind: 'lf',
      compiler: { skipLibCheck: true, overrideTsconfig: { compilerOptions, files: [index] } },
      apiReport: {
        enabled: true,
        includeForgottenExports: true,
        reportFileName: 'all',
        reportFolder: work,
        reportTempFolder: work,
      },
    },
  });
  Extractor.invoke(config, {
    localBuild: true,
    messageCallback: (message) => {
      if (message.logLevel === 'error') throw new Error(message.formatMessageWithLocation(folder));
      message.handled = true;
    },
  });
  const [, code = ''] = readFileSync(join(work, 'all.api.md'), 'utf8').split(/^```(?:ts)?$/m);
  // Comments and the style of imports are not part of the API.
  return code.replace(/^[ \t]*\/\/.*\n|\/\*\*\s[\s\S]*?\*\//gm, '').replace(/^import type /gm, 'import ');
}

/** Sorts unions and properties. In an inferred type, their order depends on the order of the source files. */
function sorted(code: string): string {
  const source = ts.createSourceFile('api.d.ts', code, ts.ScriptTarget.Latest, true);
  const printer = ts.createPrinter({ newLine: ts.NewLineKind.LineFeed });
  const print = (node: ts.Node) => printer.printNode(ts.EmitHint.Unspecified, node, source);
  const sortBy = <T extends ts.Node>(nodes: readonly T[], key: (node: T) => string): T[] =>
    nodes
      .map((node) => ({ node, name: key(node) }))
      .sort(byName)
      .map(({ node }) => node);
  // The property `type` names an event, so it comes first. The sort is stable, so overloads keep their order.
  const memberKey = ({ name }: ts.TypeElement) => (name ? print(name).replace(/"|^type$/g, '') : '');
  const visit = (original: ts.Node): ts.Node => {
    const node = ts.visitEachChild(original, visit, undefined);
    if (ts.isStringLiteral(node)) return ts.factory.createStringLiteral(node.text);
    if (ts.isUnionTypeNode(node)) return ts.factory.createUnionTypeNode(sortBy(node.types, print));
    if (ts.isTypeLiteralNode(node)) return ts.factory.createTypeLiteralNode(sortBy(node.members, memberKey));
    return node;
  };
  return source.statements.map((each) => `${ts.isImportDeclaration(each) ? '' : '\n'}${print(visit(each))}\n`).join('');
}

function formatted(input: string): string {
  const biome = join(ROOT, 'node_modules/@biomejs/biome/bin/biome');
  const flags = ['--stdin-file-path=api.d.ts', '--javascript-formatter-expand=never', '--files-max-size=64000000'];
  return execFileSync(process.execPath, [biome, 'format', ...flags], {
    cwd: ROOT,
    input,
    encoding: 'utf8',
    maxBuffer: 64e6,
  });
}
