/** @module-tag slow */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

/** Runs a module with the bundles of this checkout. Returns what it prints. */
async function printed(program: string): Promise<string> {
  const options = { cwd: fileURLToPath(new URL('..', import.meta.url)), env: { ...process.env, NODE_OPTIONS: '' } };
  return (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], options)).stdout;
}

const HOOK = `import { writeSync } from 'node:fs';
export const load = (url, context, next) => (writeSync(1, url + ' '), next(url, context));`;

const loadedBy = (entry: string) =>
  printed(`import { register } from 'node:module';
    register(${JSON.stringify(`data:text/javascript,${encodeURIComponent(HOOK)}`)});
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
