import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { InspectorOptions } from '@synod/inspector';
import type { KvNodeOptions, KvServerOptions } from '@synod/kv';
import type { KvLogOptions } from '@synod/kv/internal';
import type { CoordinateOptions, ReplicateOptions } from '@synod/replicated';
import type { Clock, SystemOptions } from '@synod/runtime';
import { VirtualTime } from '@synod/test-support/virtual-time';
import ts from 'typescript';
import { expect, onTestFinished, vi } from 'vitest';
import { importInApp } from './project.ts';

const inspector = await importInApp<typeof import('@synod/inspector')>('synod/inspector');
const kv = await importInApp<typeof import('@synod/kv')>('synod/kv');
const replicated = await importInApp<typeof import('@synod/replicated')>('synod/replicated');
const runtime = await importInApp<typeof import('@synod/runtime')>('synod/runtime');

export type SnippetScope = Record<string, unknown>;

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

/** Replaces the `…` placeholders of a snippet with valid code. */
export const fillPlaceholders = (code: string): string =>
  code.replaceAll('{ … }', '{}').replaceAll('= …', '= undefined;');

/** Turns a line such as `f(); // true` into an assertion on the result. */
const withAssertions = (code: string): string =>
  code.replace(
    /^(?!console\.)((?:await )?[\w.]+\(.*\)); +\/\/ ('[^']*'|true|false|\['[^\]]*\])/gm,
    'expect($1).toEqual($2); //',
  );

const OTHER_MACHINES = /\b(10\.0\.0\.\d+|0\.0\.0\.0|\w+\.example|127\.0\.0\.1:7\d{3})\b/;

/**
 * Runs a snippet with the installed Synod, an in-memory network and free ports, and stops everything it started when
 * the test ends.
 */
export class SnippetHost extends VirtualTime {
  readonly clock = runtime.createVirtualClock();
  readonly network = runtime.createMemoryNetwork();
  readonly #cleanups: (() => unknown)[] = [];
  /** Maps the addresses in a snippet to local replacements. */
  readonly addresses = new Map<string | RegExp, string>();
  /** The values that the snippet passed to `console.log`. */
  readonly printed: unknown[] = [];
  /** An assertion that must eventually pass after the snippet has run. */
  outcome = (): unknown => undefined;
  /** Time is virtual unless the code waits for sockets or files. */
  readonly #time: { clock?: Clock };

  constructor(isVirtual: boolean) {
    super();
    this.#time = isVirtual ? { clock: this.clock } : {};
    onTestFinished(async () => {
      for (const end of this.#cleanups.reverse()) await this.finish(Promise.resolve(end()));
    });
  }

  finish = <T>(work: Promise<T>): Promise<T> => (this.#time.clock ? this.settle(work) : work);

  withCleanup<T>(thing: T, end: (thing: T) => unknown): T {
    this.#cleanups.push(() => end(thing));
    return thing;
  }

  /** Wrappers of Synod's factory functions that add the test's clock, free ports, temporary folders and cleanup. */
  readonly own = {
    createSystem: async (options: SystemOptions) =>
      this.withCleanup(await runtime.createSystem({ ...options, ...this.#time, log: false }), (system) =>
        system.shutdown(),
      ),
    createLmdbStorage: (options: Parameters<typeof runtime.createLmdbStorage>[0]) => {
      const directory = this.withCleanup(mkdtempSync(join(tmpdir(), 'synod-snippet-')), (folder) =>
        rmSync(folder, { recursive: true }),
      );
      return runtime.createLmdbStorage({ ...options, directory });
    },
    replicate: (options: ReplicateOptions<unknown, unknown, unknown>) =>
      replicated.replicate({ ...options, ...this.#time }),
    coordinate: (options: CoordinateOptions) => replicated.coordinate({ ...options, ...this.#time }),
    createKvNode: (options: KvNodeOptions) => kv.createKvNode({ ...options, ...this.#time, timeoutMs: 60_000 }),
    createKvServer: (options: KvServerOptions) =>
      this.withCleanup(kv.createKvServer({ ...options, port: 0 }), (server) => server.stop()),
    createKvLog: (options: KvLogOptions) => kv.createKvLog({ ...options, stream: { write() {} } }),
    startInspector: async (options: InspectorOptions) =>
      this.withCleanup(await inspector.startInspector({ ...options, port: 0 }), (started) => started.stop()),
  };

  system = (node: string, options: Partial<SystemOptions> = {}) =>
    this.own.createSystem({
      node,
      transport: this.network.transport(),
      storage: runtime.createMemoryStorage(),
      ...options,
    });

  /** Runs a snippet. `scope` supplies its undeclared variables, and overrides imports of the same name. */
  async evaluate(example: string, scope: SnippetScope): Promise<void> {
    const code = [...this.addresses].reduce((text, [name, local]) => text.replaceAll(name, local), example);
    expect(code, 'its setting must replace other machines and fixed ports').not.toMatch(OTHER_MACHINES);
    const given = { ...this.own, ...scope };
    const modules: SnippetScope = {};
    for (const [, name = ''] of code.matchAll(/ from '([^.'][^']*)'/g)) modules[name] = await importInApp(name);
    const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022, esModuleInterop: false };
    const { outputText } = ts.transpileModule(withAssertions(fillPlaceholders(code)), { compilerOptions });
    const require = (name: string) => ({ __esModule: true, ...(modules[name] as SnippetScope), ...given });
    const all = {
      ...given,
      require,
      exports: {},
      expect,
      console: { log: (value: unknown) => this.printed.push(value) },
    };
    await this.finish(new AsyncFunction('scope', `with (scope) { ${outputText} }`)(all));
    await vi.waitFor(this.outcome, { timeout: 120_000 });
    for (const [, line] of code.matchAll(/^\/\/ Prints: (.*)$/gm))
      await vi.waitFor(() => expect(this.printed.map(String)).toContain(line), { timeout: 120_000 });
  }
}
