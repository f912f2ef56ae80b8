import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readConfig } from './environment.ts';
import { tsProjectOf } from './tsconfig.ts';

/** The syntax that the project's `tsc` accepts in one file. */
export interface FileSyntax {
  /** Whether the file is compiled to CommonJS, which has neither `import.meta` nor `await` at the top level. */
  readonly isCommonJs: boolean;
  readonly hasBigIntLiterals: boolean;
  /** Spells the path of a module for an import. An `import()` follows the rules of ES modules even in CommonJS. */
  specifierOf(path: string, isDynamic?: boolean): string;
  /** Whether a module is JavaScript for which `tsc` finds no types. */
  isUntyped(path: string): boolean;
}

const UNCHECKED: FileSyntax = {
  isCommonJs: false,
  hasBigIntLiterals: true,
  specifierOf: (path) => path,
  isUntyped: () => false,
};

/** Reads the syntax of a file from its `tsconfig.json` and `package.json`. The file need not exist. */
export function syntaxOfFile(path = ''): FileSyntax {
  const file = resolve(path);
  const options = /\.[cm]?tsx?$/.test(path) ? tsProjectOf(file).compilerOptions : undefined;
  if (!options) return UNCHECKED;
  const { module = '', target = '' } = options;
  const followsNode = /^node/i.test(module);
  const isModule = isEsModule(file);
  const keepsExtension = options.allowImportingTsExtensions || options.rewriteRelativeImportExtensions;
  return {
    isCommonJs: !isModule && (followsNode || /^commonjs$/i.test(module)),
    hasBigIntLiterals: !/^es(\d|201\d)$/i.test(target),
    specifierOf: (imported, isDynamic) =>
      keepsExtension
        ? imported
        : imported.replace(/\.([cm]?)tsx?$/, (_, kind) =>
            kind || (followsNode && (isModule || isDynamic)) ? `.${kind}js` : '',
          ),
    isUntyped(imported) {
      const types = imported.replace(/^([./].*)\.([cm]?)jsx?$/, '$1.d.$2ts');
      return !options.allowJs && types !== imported && !existsSync(resolve(dirname(file), types));
    },
  };
}

/** Whether Node takes a file for an ES module. */
export const isEsModule = (file: string): boolean =>
  /\.m[jt]s$/.test(file) || (!/\.c[jt]s$/.test(file) && isInModulePackage(dirname(resolve(file))));

function isInModulePackage(folder: string): boolean {
  try {
    return JSON.parse(readConfig(join(folder, 'package.json'))).type === 'module';
  } catch {
    return dirname(folder) !== folder && isInModulePackage(dirname(folder));
  }
}
