import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { SynodError } from '@synod/protocol';
import type { ViteDevServer } from 'vite';

// Runs `synod shape --no-draft` after each edit of an app's server, before that loads again. So an edit that asks
// nothing needs no command, and the app never stores anything under an outdated shape.

const CODE = /\.[cm]?[jt]sx?$/;

/** The text of each module of versions below `root`, by its path. */
function modulesBelow(root: string): Map<string, string> {
  const paths = globSync('**/*.versions.{ts,js,mts,mjs,cts}', { cwd: root, exclude: ['**/node_modules', '**/dist'] });
  const files = paths.map((path) => [join(root, path), readFileSync(join(root, path), 'utf8')] as const);
  return new Map(files.filter(([, text]) => /^\/\/ Machine: /m.test(text)));
}

/** @throws SynodError `SHAPE_OUTDATED` with the command's output, if that has questions or fails. */
async function updateShapes({ config, moduleGraph }: ViteDevServer): Promise<void> {
  const { root, logger } = config;
  const before = modulesBelow(root);
  if (before.size === 0) return;
  const manifest = findPackageJSON('synod', join(root, 'package.json')) as string;
  const command = join(dirname(manifest), JSON.parse(readFileSync(manifest, 'utf8')).bin.synod);
  const args = [command, 'shape', '--no-draft', ...before.keys()];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root }).catch((cause) => {
    const text = `${cause.stdout}${cause.stderr}`.trim();
    logger.error(text);
    throw new SynodError('SHAPE_OUTDATED', text, { cause });
  });
  const written = [...modulesBelow(root)].filter(([path, text]) => before.get(path) !== text);
  if (written.length > 0) logger.info(stdout.trim());
  // The watcher reports the change only after the app has loaded.
  for (const [path] of written) moduleGraph.onFileChange(path.replaceAll('\\', '/'));
}

/** Keeps the modules of versions below Vite's root up to date. Returns a function that waits for that. */
export function followShapes(server: ViteDevServer): () => Promise<void> {
  let last: Promise<void> = Promise.resolve();
  let isQueued = false;
  const queue = () => {
    if (isQueued) return;
    isQueued = true;
    const run = () => {
      isQueued = false;
      return updateShapes(server);
    };
    last = last.then(run, run);
    // Each load of the app reports the failure.
    last.catch(() => {});
  };
  server.watcher.on('all', (_event, file) => {
    const isIn = (name: string) =>
      !!server.environments?.[name]?.moduleGraph.getModulesByFile(file.replaceAll('\\', '/'))?.size;
    // A module with only types is in no graph. Vite 5 has no environments.
    if (CODE.test(file) && (isIn('ssr') || !isIn('client'))) queue();
  });
  queue();
  return async () => {
    for (let awaited: unknown; awaited !== last; await last) awaited = last;
  };
}
