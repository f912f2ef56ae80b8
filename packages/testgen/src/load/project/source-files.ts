import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { describeError } from '@synod/statechart/internal';

/** A file that may define machines. */
export interface SourceFile {
  /** The path, which begins with the searched folder. */
  readonly path: string;
  readonly realPath: string;
  /** The code. Of a component, only the scripts remain, on their lines. */
  readonly code: string;
  readonly isTest: boolean;
  /** Why the file cannot be loaded, with advice. */
  readonly obstacle?: string;
}

export interface SourceFiles {
  readonly files: SourceFile[];
  readonly unreadable: { readonly path: string; readonly reason: string }[];
  /** The folders of build output, which were not searched. */
  readonly built: string[];
}

export const COMPONENT = /\.(vue|svelte|astro)$/;
const MODULE = /(?<!\.d|\.synod-cases)\.[cm]?[jt]sx?$/;
const TEST_FILE = /\.(test|test-d|spec|stories|story|cy|e2e|bench)\.\w+$/;
const TEST_FOLDER = /^(tests?|e2e|cypress|__\w+__)$/;
/** Features can have these names too, so they mean build output only beside a `package.json`. */
const OUTPUT_FOLDER = /^(build|out|coverage|storybook-static)$/;

/** Reads the source files below a folder. A file that several links lead to is read once. */
export function readSourceFiles(folder: string): SourceFiles {
  const found: SourceFiles = { files: [], unreadable: [], built: [] };
  const visited = new Set<string>();
  const top = realpathSync(folder);
  // Links come last, so that a file is listed under its own path.
  const links = [{ path: folder, isTest: false }];
  const visitFolder = (parent: string, isInTests: boolean): void => {
    for (const entry of readdirSync(parent, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const { name } = entry;
      const path = join(parent, name);
      const isTest = isInTests || TEST_FOLDER.test(name) || TEST_FILE.test(name);
      if (name.startsWith('.') || name === 'node_modules' || (entry.isFile() && !isSource(name))) continue;
      if (name === 'dist' || (OUTPUT_FOLDER.test(name) && existsSync(join(parent, 'package.json'))))
        found.built.push(path);
      else if (!entry.isSymbolicLink()) visit(path, isTest);
      else if (isSource(name) || existsSync(path)) links.push({ path, isTest });
    }
  };
  const visit = (path: string, isTest: boolean): void => {
    try {
      const realPath = realpathSync(path);
      const stats = statSync(path);
      // A link to a folder above would widen the search.
      if (visited.has(realPath) || top.startsWith(join(realPath, sep))) return;
      visited.add(realPath);
      if (stats.isDirectory()) visitFolder(path, isTest);
      else if (stats.isFile() && isSource(path)) found.files.push({ path, realPath, isTest, ...readCode(path) });
    } catch (error) {
      found.unreadable.push({ path, reason: `It cannot be read: ${describeError(error)}.` });
    }
  };
  for (const { path, isTest } of links) visit(path, isTest);
  return found;
}

const isSource = (path: string): boolean => MODULE.test(path) || COMPONENT.test(path);

function readCode(path: string): Pick<SourceFile, 'code' | 'obstacle'> {
  const bytes = readFileSync(path);
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)];
  const code = new TextDecoder(encoding).decode(bytes);
  if (COMPONENT.test(path))
    return {
      code: scriptsOf(code),
      obstacle: 'A component cannot be loaded; move the machine into a .ts or .js file.',
    };
  return { code, ...(encoding && { obstacle: 'The file is encoded in UTF-16; save it as UTF-8.' }) };
}

/** Removes all but the scripts, Astro's front matter, and the line ends. */
const scriptsOf = (component: string): string =>
  component
    .split(/((?<=<script\b[^>]*>).*?(?=<\/script>)|(?<=^---).*?(?=\n---))/s)
    .map((part, index) => (index % 2 === 1 ? part : part.replaceAll(/[^\r\n]/g, '')))
    .join('');
