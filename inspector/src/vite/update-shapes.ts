import { execFile } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { promisify } from 'node:util';
import { isSynodError, SynodError } from '@synod/protocol';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import type { ViteDevServer } from 'vite';

// Runs `synod shape --no-draft` after each edit of an app's server, before that loads again. So an edit that asks
// nothing needs no command, and the app never stores anything under an outdated shape.

const CODE = /\.[cm]?[jt]sx?$/;
const COMPONENT = /\.[jt]sx$/;

/** The failures that only an edit repairs. Another one may end with the installation of a package. */
const LASTING = ['SHAPE_OUTDATED', 'SHAPE_UNANSWERED'];

/** The text of each module of versions, by its path. */
type Modules = ReadonlyMap<string, string>;

const withSlashes = (path: string): string => path.replaceAll('\\', '/');
const textOf = (path: string): string | undefined => unlessThrown(() => readFileSync(path, 'utf8'));

/** The folders that `synod shape` does not search either. A build may have left compiled modules there. */
const isGenerated = (path: string): boolean =>
  /^(node_modules|dist)$/.test(basename(path)) ||
  (/^(build|out|coverage|storybook-static)$/.test(basename(path)) && existsSync(join(path, '../package.json')));

function modulesBelow(folders: readonly string[]): Modules {
  const paths = folders.flatMap((cwd) => {
    const exclude = (path: string) => isGenerated(resolve(cwd, path));
    return globSync('**/*.versions.{ts,js,mts,mjs,cts,cjs}', { cwd, exclude }).map((path) => join(cwd, path));
  });
  const files = paths.map((path) => [withSlashes(path), textOf(path) ?? ''] as const);
  return new Map(files.filter(([, text]) => /^\/\/ Machine: /m.test(text)));
}

/** The script of the command `synod`. An app with the small package has it in `synod-tools`. */
function commandFor(app: string): string {
  for (const name of ['synod', 'synod-tools']) {
    const manifest = unlessThrown(() => createRequire(app).resolve(`${name}/package.json`));
    const script = manifest && JSON.parse(readFileSync(manifest, 'utf8')).bin?.synod;
    if (script) return join(dirname(manifest), script);
  }
  throw new SynodError('MODULE_NOT_FOUND', `serveApp cannot find the command synod from ${app}; install Synod there.`);
}

/** Returns what the command has printed. @throws SynodError `SHAPE_OUTDATED` with its questions, or its own error. */
async function runShape(app: string, modules: Modules): Promise<string> {
  const args = [commandFor(app), 'shape', '--no-draft', ...modules.keys()];
  const { stdout } = await promisify(execFile)(process.execPath, args).catch((cause) => {
    const output = `${cause.stdout || cause.stderr || cause.message}`.trim();
    const [, code = 'SHAPE_OUTDATED', message = output] = /^error ([A-Z_]+): (.*)/ms.exec(output) ?? [];
    throw new SynodError(code, message, { cause });
  });
  return stdout.trim();
}

/** Keeps the modules of versions up to date that are below Vite's root, or below the folder of the app's module. */
export class ShapeFollower {
  readonly #server: ViteDevServer;
  readonly #app: string;
  /** Resolves when all runs have ended. */
  #runs = Promise.resolve();
  #isQueued = false;
  #failure: unknown;

  constructor(server: ViteDevServer, app: string) {
    this.#server = server;
    this.#app = app;
    server.watcher.on('all', (_event, file) => {
      if (this.#mayChangeShape(withSlashes(file))) this.#queue();
    });
    this.#queue();
  }

  /** Waits until the modules have the shapes of their machines. @throws SynodError as `runShape`. */
  async upToDate(): Promise<void> {
    if (this.#failure && !LASTING.some((code) => isSynodError(this.#failure, code))) this.#queue();
    for (let awaited: unknown; awaited !== this.#runs; await awaited) awaited = this.#runs;
    if (this.#failure) throw this.#failure;
  }

  #mayChangeShape(file: string): boolean {
    // Vite 5 has no environments.
    const isIn = (name: string) => !!this.#server.environments?.[name]?.moduleGraph.getModulesByFile(file)?.size;
    // The server's graph lacks the modules that give it only types, so only the page's components are left out.
    return isIn('ssr') || (CODE.test(file) && !(COMPONENT.test(file) && isIn('client')));
  }

  #queue(): void {
    this.#failure = undefined;
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#runs = this.#runs.then(async () => {
      this.#isQueued = false;
      try {
        await this.#update();
      } catch (error) {
        // The next run judges the later edit.
        if (this.#isQueued) return;
        this.#failure = error;
        this.#server.config.logger.error(describeError(error));
      }
    });
  }

  async #update(): Promise<void> {
    const { config, moduleGraph } = this.#server;
    const isOutside = relative(config.root, this.#app).startsWith('..');
    const before = modulesBelow(isOutside ? [config.root, dirname(this.#app)] : [config.root]);
    if (before.size === 0) return;
    let output = '';
    try {
      output = await runShape(this.#app, before);
    } finally {
      // The command may have written one module, and failed for another.
      const written = [...before.keys()].filter((path) => textOf(path) !== before.get(path));
      // The watcher may report the change only after the app has loaded.
      for (const path of written) moduleGraph.onFileChange(path);
      if (output && written.length > 0) config.logger.info(output);
    }
  }
}
