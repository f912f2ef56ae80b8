import { existsSync } from 'node:fs';
import { chmod, cp, mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { VERSION } from '@synod/terminal/version';
import { expect } from 'vitest';
import { ADMIN_HOST, createNetwork } from './network.ts';
import { ROOT } from './packed.ts';
import { emptyDirectory, MAIN, type StartedCommand, startCommandWith } from './synod.ts';
import { fencedBlocksOf } from './walkthrough.ts';

const PAGES = ['book/operate-kv.md', 'reference/kv-operations.md'];
const texts = await Promise.all(
  PAGES.map((page) => readFile(new URL(`../../../docs/${page}`, import.meta.url), 'utf8')),
);
const BLOCKS = texts.flatMap((text) => fencedBlocksOf(text));

const SLOW = /error KV_(NO_LEADER|NO_MAJORITY|NODE_UNKNOWN|TIMEOUT|UNREACHABLE)/;

/** Returns the fenced block of `PAGES` that is labelled `name` after its language. */
export function manualBlock(name: string): string {
  const found = BLOCKS.find(({ info }) => info === name);
  if (!found) throw new Error(`There is no block "${name}" in ${PAGES.join(' or ')}.`);
  return found.text;
}

/** The `node.json` from operate-kv.md, with the name and addresses of this host. */
export const configOf = (host: number): string =>
  manualBlock('config')
    .replace('"n1"', `"n${host}"`)
    .replace(/(?<=: "10\.0\.0\.)1/g, `${host}`);

/** Copies the built packages to `prefix` as release `version`, with the executable where npm would put it. */
async function install(prefix: string, version: string): Promise<void> {
  const copy = join(prefix, 'node_modules/synod');
  const nested = (await readdir(join(ROOT, 'packages'))).map((name) => `packages/${name}`);
  for (const folder of ['machines', 'runtime', 'inspector', ...nested]) {
    // A removed package leaves its `dist` behind.
    if (!['dist/.tsbuildinfo', 'package.json'].every((file) => existsSync(join(ROOT, folder, file)))) continue;
    for (const part of ['dist', 'package.json'])
      await cp(join(ROOT, folder, part), join(copy, folder, part), {
        recursive: true,
        filter: (path) => !/\.(map|ts)$|dist\/(elements|new-|released-|readme-)/.test(path),
      });
    await symlink(join(ROOT, folder, 'node_modules'), join(copy, folder, 'node_modules'));
  }
  const file = join(copy, 'packages/terminal/dist/version.chunk.js');
  await writeFile(file, (await readFile(file, 'utf8')).replace(VERSION, version));
  const main = join(copy, relative(ROOT, MAIN));
  await chmod(main, 0o755);
  await mkdir(join(prefix, 'node_modules/.bin'));
  await symlink(main, join(prefix, 'node_modules/.bin/synod'));
}

/** Creates hosts as operate-kv.md describes. Each has a network namespace, and a directory that acts as its root. */
export async function createTestDeployment() {
  const home = await emptyDirectory();
  const network = await createNetwork();
  const versions = { OLD: VERSION, NEW: `${VERSION}-next` };
  for (const [name, version] of Object.entries(versions)) await install(join(home, name), version);
  const rooted = (host: number, text: string) =>
    text.replace(/^sudo (-u synod )?/gm, '').replace(/\/(etc|opt|var\/lib)\/synod/g, `${home}/n${host}$&`);
  const shell = (host: number, script: string) => {
    const path = `PATH=${home}/OLD/node_modules/.bin:${dirname(process.execPath)}:$PATH`;
    const direct = 'unset https_proxy HTTPS_PROXY all_proxy ALL_PROXY';
    return startCommandWith(
      'ip',
      network.on(host, 'bash', '-ec', [path, direct, rooted(host, script)].join('\n')),
      '',
      home,
    );
  };
  /** Runs a script that must succeed. Returns what it prints. */
  const run = async (host: number, script: string) => {
    const { code, out, err } = await shell(host, script).ended;
    expect(code, `${script}\n${out}\n${err}`).toBe(0);
    return out;
  };
  /** As an admin would, it repeats commands that failed because nodes were slow. */
  const admin = async (script: string, tries = 20): Promise<string> => {
    const { code, out, err } = await shell(ADMIN_HOST, manualBlock('access') + script).ended;
    if (code !== 0 && SLOW.test(err) && tries > 1) return admin(script, tries - 1);
    expect(code, `${script}\n${out}\n${err}`).toBe(0);
    return out;
  };
  await run(ADMIN_HOST, manualBlock('secrets'));
  const nodes = new Map<number, StartedCommand>();
  return {
    home,
    network,
    nodes,
    rooted,
    shell,
    run,
    admin,
    /** Step 2 of operate-kv.md. */
    async install(host: number): Promise<void> {
      await network.add(host);
      const links = Object.keys(versions).map((name) => `ln -s ${home}/${name} /opt/synod/${name}`);
      const script = [
        'mkdir -p /opt/synod /etc/synod/certs /var/lib/synod',
        ...links,
        'ln -sfn /opt/synod/OLD /opt/synod/current',
        'cp users.json /etc/synod',
        `cp certs/ca.pem certs/n${host}.pem certs/n${host}-key.pem /etc/synod/certs`,
      ];
      await run(host, script.join('\n'));
      await writeFile(rooted(host, '/etc/synod/node.json'), rooted(host, configOf(host)));
    },
    /** Starts a node as the systemd unit does. `variables`: its environment, as a shell has it. */
    start(host: number, variables = ''): StartedCommand {
      const [, command] = /^ExecStart=(.*)$/m.exec(manualBlock('unit')) ?? [];
      const node = shell(host, `${variables} exec ${command}`);
      nodes.set(host, node);
      return node;
    },
  };
}

export type TestDeployment = Awaited<ReturnType<typeof createTestDeployment>>;
