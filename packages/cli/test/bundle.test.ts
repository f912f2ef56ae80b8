/** @module-tag slow */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

/** Runs a module with the bundles of this checkout. Returns what it prints. */
async function printed(program: string): Promise<string> {
  const options = { cwd: fileURLToPath(new URL('..', import.meta.url)), env: { ...process.env, NODE_OPTIONS: '' } };
  return (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], options)).stdout;
}

const loadedBy = (entry: string) =>
  printed(`import { registerHooks } from 'node:module';
    registerHooks({ load: (url, context, next) => (process.stdout.write(url + ' '), next(url, context)) });
    await import('${entry}');`);

const HEAVY = ['@nats-io', 'echarts', 'fast-check', 'hono', 'jiti', 'prom-client', 'tinypool', 'typescript', 'ws'];

it.each([
  ['@synod/protocol', []],
  ['@synod/kv/client', []],
  ['@synod/replicated', []],
  ['@synod/validator', []],
  ['@synod/simulator/run', []],
  ['@synod/testgen/load', ['jiti']],
  ['@synod/runtime', ['ws']],
  ['@synod/nats', ['@nats-io']],
  ['@synod/kv', ['hono', 'prom-client']],
  ['@synod/entities', []],
  ['./dist/program.js', []],
])('importing %s loads no large library except %j', async (entry, needed) => {
  const loaded = await loadedBy(entry);
  expect(loaded).toContain('/dist/');
  const isLoaded = (name: string) =>
    [`/node_modules/${name}/`, `/libraries/${name}.`].some((part) => loaded.includes(part));
  expect(HEAVY.filter(isLoaded)).toEqual(needed);
});

it('the check of a machine loads none of the tools for protocols and traces', async () => {
  expect(await loadedBy('./dist/app/run.js')).not.toMatch(/\/(checker|simulator|trace)\/dist\/|\/fflate\b/);
});

it('synod/stored loads neither the compiler of statecharts nor virtual time', async () => {
  const files = (await loadedBy('../stored/dist/index.js')).match(/file:\S+\.chunk\.js/g) ?? [];
  const sources = files.flatMap((url) => JSON.parse(readFileSync(new URL(`${url}.map`), 'utf8')).sources).join(' ');
  expect(sources).toContain('/hosted-actor.ts');
  expect(sources).not.toMatch(/\/ambient\/|\/macrostep\.ts/);
});

it('synod/runtime loads neither msgpackr nor the files of the operators of RxJS', async () => {
  const loaded = await loadedBy('@synod/runtime');
  expect(loaded).toContain('/rxjs/dist/cjs/internal/Observable.js');
  expect(loaded).not.toMatch(/\/msgpackr\/|\/internal\/(operators|observable)\//);
});

it.each(['check', 'sim', 'generate', 'property'])(
  'synod %s loads no other command, and has its usual help',
  async (name) => {
    const alone = await printed(`import { registerHooks } from 'node:module';
    registerHooks({ load: (url, context, next) => (process.stdout.write(url + ' '), next(url, context)) });
    await (await import('./dist/command-line.js')).runCommandLine(['${name}', '--help']);`);
    const help = await printed(`await (await import('./dist/command-line.js')).runCommandLine(['help', '${name}']);`);
    expect(alone).not.toMatch(/\/(cluster|runtime|checker)\/dist\//);
    expect(alone.slice(alone.indexOf('Usage: '))).toBe(help);
  },
);

it('the chunks form no cycle, in which one would run before its imports', () => {
  const checked = new Set<string>();
  const check = (url: URL, importers: readonly string[]) => {
    expect(importers).not.toContain(url.href);
    if (checked.has(url.href)) return;
    checked.add(url.href);
    for (const [path] of readFileSync(url, 'utf8').matchAll(/(?<=^import (?:.* from )?")\.[^"]+(?=";$)/gm))
      check(new URL(path, url), [...importers, url.href]);
  };
  for (const name of ['stored', 'entities', 'kv', 'testgen', '../runtime', '../inspector'])
    check(new URL(`../../${name}/dist/index.js`, import.meta.url), []);
  expect(checked.size).toBeGreaterThan(100);
});

it("the bundles share Synod's classes with each other, and those of RxJS with the app", async () => {
  const text = await printed(`import { SynodError } from '@synod/protocol';
    import { createSystem } from '@synod/runtime';
    import { Observable } from 'rxjs';
    const system = await createSystem({ node: 'a' });
    const error = await createSystem({ node: 'no name' }).catch((error) => error);
    console.log(error instanceof SynodError, error.constructor.name, system.trace$ instanceof Observable);
    await system.shutdown();`);
  expect(text).toBe('true SynodError true\n');
});
