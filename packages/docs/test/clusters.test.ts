/** @module-tag exhaustive */

// Runs the readmes' cluster commands. Each page gets a separate network namespace, so the documented addresses and
// ports work unchanged.
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { createNetwork, networkLacks } from '@synod/test-support/command/network';
import { manualBlock } from '@synod/test-support/command/site';
import { few } from '@synod/test-support/few';
import { afterAll, describe, expect, it } from 'vitest';
import { type Snippet, snippets } from '../src/snippets.ts';
import { appForCommands, uninstall } from './support/project.ts';
import { shell } from './support/shell.ts';

/** How long to retry a failing command; commands may fail while there is no leader. */
const PATIENCE_MS = 180_000;

const NODE = '--name n1 --data n1 --listen 127.0.0.1:0 --api 10.0.0.1:7401 --certificates certs --users users.json';
const SECURE_STORE = [
  `${manualBlock('secrets')} cp certs/ca.pem .; export SYNOD_TOKEN=$(cat admin.token)`,
  `synod kv init ${NODE}`,
  `synod kv node ${NODE}`,
];
const ACCESS = 'export SYNOD_ENDPOINT=https://10.0.0.1:7401 SYNOD_CACERT=certs/ca.pem';

/** Setup commands that a page assumes have run. */
const BEFORE: Record<string, readonly string[]> = {
  'packages/docs/book/operate-kv.md': [...SECURE_STORE, ACCESS],
  'packages/docs/reference/kv-operations.md': ['synod kv init --name traced --data traced'],
};

interface Treatment {
  /** Extra arguments that shorten or complete the command. */
  readonly more?: string;
  /** Output that shows the command works. The command then keeps running, unless `long` is set. */
  readonly sign?: RegExp;
  readonly long?: true;
  /** Whether to stop the cluster of `synod run` first. */
  readonly alone?: true;
  /** The command that ends the injected fault. */
  readonly undo?: string;
}

/** The first entry that matches a command applies. */
const TREATMENTS: readonly (readonly [RegExp, Treatment])[] = [
  [/^synod run kv(?!.* --nodes)/, { more: '--nodes 3 --no-inspector', sign: /^Write a key/m, alone: true }],
  [/^synod run/, { more: '--no-inspector', sign: /^Write a key/m, alone: true }],
  [
    /synod kv node …/,
    { more: '--name traced --data traced --listen 127.0.0.1:0 --api 127.0.0.1:0', sign: /NODE_STARTED/ },
  ],
  [/^synod kv node/, { sign: /NODE_STARTED/ }],
  [/^synod torture/, { more: '--seed 1 --seconds 2 --nodes 3 --faults kill', alone: true }],
  [/^synod validate/, { alone: true }],
  [/^synod kv watch/, { more: '--after 0', sign: /config\/color = red/, long: true }],
  [/^synod fault partition/, { undo: 'synod fault heal' }],
  [/^synod fault delay/, { undo: 'synod fault clear' }],
  [/^(nats-server|prometheus)/, { sign: /Server is ready/ }],
  [/^synod worker/, { more: '--threads 1', sign: /waits for jobs/ }],
  [/^synod check/, { more: '--max-states 300', sign: /\b300 distinct|is done/, long: true }],
  [/^synod sim/, { more: '--seeds 1..2 --seconds 1' }],
  [/^synod mutants/, { more: 'two-phase-commit', sign: /^\d+ of \d+ jobs|^Counterexamples/m, long: true }],
];

/**
 * Returns a function that runs commands on the host 10.0.0.1 of a network namespace. The commands share exported
 * variables.
 */
async function terminals(folder: string) {
  const network = await createNetwork();
  await network.add(1);
  await writeFile(join(folder, '.curlrc'), 'fail\nnoproxy = "*"\n');
  await writeFile(join(folder, '.variables'), 'export CURL_HOME=$PWD TMPDIR=$PWD PATH=$PATH:/usr/sbin');
  const start = (script: string) =>
    shell(folder, `. ./.variables\n${script}\nexport -p > .variables`, ['ip', ...network.on(1)]);
  let cluster: ReturnType<typeof shell> | undefined;

  return async function type(command: string): Promise<void> {
    const [, { more = '', sign, long, alone, undo } = {}] = TREATMENTS.find(([each]) => each.test(command)) ?? [];
    if (alone) await cluster?.stop();
    for (const end = Date.now() + PATIENCE_MS; ; await setTimeout(1_000)) {
      const running = start(`${command.replace(/ …$/, '')} ${more}`);
      if (command.startsWith('synod run')) cluster = running;
      if (sign ? await running.shows(sign) : (await running.status) === 0) {
        if (long) await running.stop();
        return undo ? type(undo) : undefined;
      }
      // Do not retry invalid input, or hide a violation by retrying.
      const status = await running.status;
      const isFinal = status === 2 || (status === 1 && /^✗.* violation/m.test(running.output));
      expect(isFinal || Date.now() > end, `${command} ended with ${status}\n${running.output}`).toBe(false);
    }
  };
}

const all = snippets().filter(({ how }) => how === 'cluster');
const isFile = ({ info }: Snippet) => info.includes('.');
const lack = networkLacks();

afterAll(uninstall);

describe.skipIf(lack)(`documented cluster commands${lack ? ` (skipped: ${lack})` : ''}`, { timeout: 900_000 }, () => {
  it.for(few([...new Set(all.map(({ file }) => file))], 3))('succeed in %s', async (file) => {
    const own = all.filter((each) => each.file === file);
    const type = await terminals(await appForCommands(own));
    for (const command of BEFORE[file] ?? []) await type(command);
    for (const { text } of own.filter((each) => !isFile(each))) await type(text);
  });

  it('let Prometheus collect the metrics of a node', async ({ skip }) => {
    skip(process.env.CI !== 'true' && !!spawnSync('prometheus', ['--version']).error, 'Prometheus is not installed');
    const folder = await appForCommands([]);
    const config = snippets(['packages/docs/book/operate-kv.md']).find(({ info }) => info === 'prometheus');
    await writeFile(join(folder, 'prometheus.yml'), config?.text ?? '');
    const type = await terminals(folder);
    for (const command of SECURE_STORE) await type(command);
    await type('cp admin.token synod.token');
    await type(
      'prometheus --config.file prometheus.yml --storage.tsdb.path metrics --web.listen-address 127.0.0.1:9090',
    );
    await type(`curl -s '127.0.0.1:9090/api/v1/query?query=synod_has_leader==1' | grep '"instance":"10.0.0.1:7401"'`);
  });
});
