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

/** The pages of the commands that have their own. */
const PAGES: Readonly<Record<string, string>> = {
  check: 'packages/docs/book/find-a-race.md',
  entities: 'packages/entities/OPERATE.md',
  experiment: 'packages/experiments/README.md',
  explain: 'packages/cli/ERRORS.md',
  generate: 'packages/docs/book/generate.md',
  inspect: 'packages/docs/book/draw.md',
  history: 'packages/cli/HISTORY.md',
  recover: 'packages/docs/book/restore.md',
  run: 'packages/cli/CLUSTERS.md',
  status: 'packages/cli/CLUSTERS.md',
  stop: 'packages/cli/CLUSTERS.md',
  torture: 'packages/cli/TORTURE.md',
  mutate: 'packages/docs/book/generate.md',
  property: 'packages/docs/book/values.md',
  mutants: 'packages/docs/book/models.md',
  replay: 'packages/docs/book/replay.md',
  sim: 'packages/docs/book/models.md',
  validate: 'packages/docs/reference/protocols.md',
};

export const manualOfCommand = (name: string): string => manualPathOf(PAGES[name] ?? 'packages/docs/book/index.md');
