/** @module-tag slow */

import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { natsOptions } from '@synod/nats';
import { runJob } from '@synod/nats/internal/queue';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { startNatsServer, streamsOn } from '@synod/test-support/nats-server';
import { describe, expect, it, type TestContext } from 'vitest';
import { LOCK, LOCK_WRONG } from './support/lock.ts';

const exhaustive = { tags: 'exhaustive' };
const PATIENCE_MS = 90_000;

const server = async (context: TestContext) => (await startNatsServer(context, { jetstream: true })).url;

async function worker(url: string, ...args: string[]) {
  const begun = startCommand(['worker', url, '--threads', '1', ...args]);
  await begun.saw(/waits for jobs|"ready"/, PATIENCE_MS);
  return begun;
}

/** Status and output of a command with `--json`, without the times that it measured. */
const timeless = ({ code, out }: { readonly code: number | null; readonly out: string }) => ({
  code,
  out: out.replace(/"(wallSeconds|seconds)":[\d.e-]+/g, ''),
});

/** Runs a command with and without workers. Both must print the same, and write the same `files`. */
async function expectTheSame(url: string, args: readonly string[], files: readonly string[] = []) {
  const written = () => Promise.all(files.map((file) => readFile(file, 'utf8')));
  const spread = await synod(...args, '--json', '--workers', url);
  const texts = await written();
  await Promise.all(files.map((file) => writeFile(file, '')));
  expect(timeless(spread)).toEqual(timeless(await synod(...args, '--json')));
  expect(texts).toEqual(await written());
  return spread;
}

/** Loads the built module that compares code, because fingerprints cover built files. */
const builtCode = (): Promise<typeof import('../src/worker/code.ts')> =>
  import(`${new URL('../dist/worker/code.js', import.meta.url)}`);

/** Writes a module that runs `more` and exports the lock. */
async function lockModule(more = ''): Promise<string> {
  const file = join(await emptyDirectory(), 'lock.mjs');
  await writeFile(
    file,
    `import { specification as lock } from '${pathToFileURL(LOCK)}';\nexport const specification = { ...lock };\n${more}`,
  );
  return file;
}

describe('with workers on a NATS server', () => {
  it('sim, mutants and check print and write the same as without workers', exhaustive, async (context) => {
    const url = await server(context);
    const directory = await emptyDirectory();
    await worker(url, LOCK, LOCK_WRONG, '2pc');
    const save = join(directory, 'run.json');
    const seeds = ['--seeds', '1..9', '--seconds', '20', '--faults', 'delay', '--save', save, '--no-shrink'];
    const sim = await expectTheSame(url, ['sim', LOCK_WRONG, ...seeds], [save]);
    expect([sim.code, JSON.parse(sim.out).runs]).toEqual([1, 9]);
    const found = ['check', 'sim'].map((tool) => join(directory, `lock/grants-always.${tool}.json`));
    expect((await expectTheSame(url, ['mutants', LOCK, '--out', directory, '--no-shrink'], found)).code).toBe(0);
    const mutant = await expectTheSame(
      url,
      ['check', LOCK, '--mutant', 'grants-always', '--first', '--save', save],
      [save],
    );
    expect(mutant.code).toBe(1);
    const models = await expectTheSame(url, ['check', '2pc', '--all-models', '--max-states', '20']);
    expect(models.out.trim().split('\n').length).toBeGreaterThan(1);
    expect(await refused('check', '2pc', '--search', 'depth', '--all-models', '--workers', url)).toMatchObject({
      status: 2,
      says: expect.stringMatching(/^CHECK_OPTIONS/),
    });
    expect(await streamsOn(url)).toEqual([]);
  });

  it('a worker that gets kill -9 loses no seed, and none counts twice', exhaustive, async (context) => {
    const url = await server(context);
    // The first worker hangs in its second task, so that it certainly holds one when it dies.
    const module = await lockModule(`
      import { existsSync, writeSync } from 'node:fs';
      import { isMainThread } from 'node:worker_threads';
      const [simulation] = lock.simulations;
      let runs = 0;
      const configure = (size) => {
        if (!isMainThread && ++runs === 5 && !existsSync(new URL('./killed', import.meta.url))) {
          writeSync(2, 'holds a task\\n');
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
        }
        return simulation.configure(size);
      };
      specification.simulations = [{ ...simulation, configure }];`);
    const args = ['sim', module, '--seeds', '1..12', '--seconds', '20', '--faults', 'delay', '--json'];
    const victim = await worker(url, module);
    const command = startCommand([...args, '--workers', url]);
    await victim.saw(/holds a task/, PATIENCE_MS);
    victim.child.kill('SIGKILL');
    await writeFile(join(module, '../killed'), '');
    await worker(url, module);
    const spread = await command.ended;
    expect(JSON.parse(spread.out)).toMatchObject({ runs: 12, complete: true });
    expect(timeless(spread)).toEqual(timeless(await synod(...args)));
  });

  it(
    'a command explains why it has no worker, shows progress, and removes its job on Ctrl-C',
    exhaustive,
    async (context) => {
      const url = await server(context);
      const loaded = join(await emptyDirectory(), 'loaded');
      const module = await lockModule(
        `(await import('node:fs')).appendFileSync(${JSON.stringify(loaded)}, process.argv[2] + '\\n');`,
      );
      const [stranger, other] = await Promise.all([worker(url, '--json'), worker(url, LOCK)]);
      const command = startCommand(['sim', module, '--seeds', '1..1000000000', '--faults', 'delay', '--workers', url]);
      await command.saw(/WORKER_REFUSED: .* It was not given the protocol lock/, PATIENCE_MS);
      await command.saw(/WORKER_REFUSED: .* It has other code for lock/, PATIENCE_MS);
      await command.saw(/NO_WORKER: .*synod worker nats:/, PATIENCE_MS);
      await Promise.all([stranger.saw(/"event":"refused"/), other.saw(/cannot take job/)]);
      expect(await readFile(loaded, 'utf8')).toBe('sim\n');

      const helper = await worker(url, module);
      await command.saw(/The job has 1 worker\..*\d+ of 1000000000 runs/s, PATIENCE_MS);
      command.child.kill('SIGINT');
      expect(await command.ended).toMatchObject({ code: 3, out: expect.stringContaining('of 1,000,000,000 runs') });
      expect(await streamsOn(url)).toEqual([]);
      await helper.saw(/Left job/);
      helper.child.kill('SIGINT');
      expect((await helper.ended).code).toBe(0);
    },
  );

  it(
    'a worker refuses a task with a module path, and exits if its protocol module changes on disk',
    exhaustive,
    async (context) => {
      const url = await server(context);
      const module = await lockModule();
      const helper = await worker(url, module);
      const built = await builtCode();
      const protocol = built.protocolFingerprintOf({ name: 'lock', reference: { module } });
      const options = { simulation: 'cluster', nodes: 3, clients: 0, seconds: 1 };
      const task = { kind: 'seeds', protocol, seeds: { from: 1, to: 1 }, options };
      const results: unknown[] = [];
      const over = new AbortController();
      const run = (tasks: readonly object[]) =>
        runJob(natsOptions(url, {}), {
          needs: built.jobRequirementsOf([protocol]),
          tasks,
          signal: over.signal,
          onResult: (_, result) => results.push(result),
        });
      await run([
        { ...task, reference: { module: LOCK } },
        { ...task, protocol: { ...protocol, name: LOCK } },
      ]);
      expect(results).toMatchObject(Array(2).fill({ refused: { code: 'TASK_INVALID' } }));

      await appendFile(module, '// edited');
      const waiting = run([task]);
      const ended = await helper.ended;
      over.abort();
      await waiting;
      expect(ended).toMatchObject({ code: 1, err: expect.stringContaining('WORKER_CODE_CHANGED') });
      expect(results).toHaveLength(2);
    },
  );
});

describe('synod worker', () => {
  it('refuses a job of another version or build', exhaustive, async () => {
    const { jobRequirementsOf, jobRefusalReason } = await builtCode();
    expect(jobRefusalReason([], jobRequirementsOf([]))).toBeUndefined();
    expect(jobRefusalReason([], { ...jobRequirementsOf([]), version: '0.0.1' })).toMatch(/the job needs 0\.0\.1/);
    expect(jobRefusalReason([], { ...jobRequirementsOf([]), code: 'other' })).toMatch(/another build/);
  });

  it('lists its exit statuses in --help', async () => {
    const { code, out } = await synod('worker', '--help');
    expect([code, out.match(/Exit status:/g)?.length]).toEqual([0, 1]);
  });

  it.each([
    { args: ['worker', 'http://u:hush@127.0.0.1'], says: /^NATS_OPTIONS: Invalid URL/ },
    { args: ['sim', LOCK, '--seeds', '1..2', '--workers', 'u:hush@127.0.0.1'], says: /^NATS_OPTIONS: Invalid URL/ },
    { args: ['sim', LOCK, '--workers', 'nats://u:hush@127.0.0.1'], says: /^USAGE: .* add --seeds/ },
    { args: ['mutants', LOCK, '--workers', 'many'], says: /^USAGE: .* or a URL/ },
    { args: ['check', LOCK, '--all-models', '--model', 'small'], says: /^USAGE: .* cannot be used with/ },
  ])('and commands with --workers exit with 2 and print $says, without the password', async ({ args, says }) => {
    const answer = await refused(...args);
    expect(answer).toEqual({ status: 2, says: expect.stringMatching(says) });
    expect(answer.says).not.toContain('hush');
  });

  it('and commands with --workers exit with 4 if the NATS server has no JetStream', async (context) => {
    const { url } = await startNatsServer(context);
    expect(await refused('check', LOCK, '--workers', url)).toEqual({
      status: 4,
      says: expect.stringMatching(/^NATS_JETSTREAM: .* --jetstream/),
    });
  });
});
