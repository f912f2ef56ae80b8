import { isAbsolute, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The file of a page, given by its path in the repository. The installed package has its pages at the same paths. */
export const manualFileOf = (page: string): string => fileURLToPath(new URL(`../../../${page}`, import.meta.url));

/** The same file as a user would type it. */
export function manualPathOf(page: string): string {
  const file = manualFileOf(page);
  const path = relative(process.cwd(), file);
  return path.startsWith('..') || isAbsolute(path) ? file : path;
}

const book = (name: string): string => `packages/docs/book/${name}.md`;

/** The page of each command that `synod --help` lists. */
const PAGES: Readonly<Record<string, string>> = {
  check: book('find-a-race'),
  copy: book('restore'),
  entities: book('operate-entities'),
  experiment: 'packages/experiments/README.md',
  explain: 'packages/cli/ERRORS.md',
  fault: book('kv'),
  generate: book('generate'),
  history: 'packages/docs/reference/kv-operations.md',
  inspect: book('draw'),
  kv: book('kv'),
  mutants: book('models'),
  mutate: book('generate'),
  new: book('starter-app'),
  property: book('values'),
  recover: book('restore'),
  replay: book('replay'),
  request: book('play'),
  run: book('run-protocol'),
  shape: book('migrations'),
  sim: book('models'),
  status: book('kv'),
  stop: book('kv'),
  torture: 'packages/docs/reference/kv-operations.md',
  validate: 'packages/docs/reference/protocols.md',
  worker: 'packages/docs/reference/runtime.md',
};

/** The page of a command, or the contents of the book. */
export const manualOfCommand = (name: string): string => manualPathOf(PAGES[name] ?? book('index'));
