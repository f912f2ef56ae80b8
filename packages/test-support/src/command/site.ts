import { chmod, cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { VERSION } from '@synod/terminal/version';
import { expect } from 'vitest';
import { ADMIN, createNetwork } from './network.ts';
import { type Begun, beginWith, emptyDirectory, MAIN } from './synod.ts';
import { blocksOf } from './walkthrough.ts';

const PAGE = blocksOf(await readFile(new URL('../../../kv/OPERATE.md', import.meta.url), 'utf8'));

const SLOW = /error KV_(NO_LEADER|NO_MAJORITY|NODE_UNKNOWN|TIMEOUT|UNREACHABLE)/;

/** The block of OPERATE.md that has this name after its language. */
export function block(name: string): string {
  const found = PAGE.find(({ info }) => info === name);
  if (!found) throw new Error(`OPERATE.md has no block "${name}".`);
  return found.text;
}

/** The page's `node.json`, with the name and addresses of this host. */
export const configOf = (host: number): string =>
  block('config')
    .replace('"n1"', `"n${host}"`)
    .replace(/(?<=: "10\.0\.0\.)1/g, `${host}`);

/** A copy of the built command that calls itself `version`, laid out as npm does it. */
async function install(prefix: string, version: string): Promise<void> {
  const [built, modules] = [dirname(dirname(MAIN)), join(prefix, 'node_modules')];
  for (const part of ['dist', 'package.json'])
    await cp(join(built, part), join(modules, 'synod', part), {
      recursive: true,
      filter: (path) => !/\.(map|ts)$/.test(path),
    });
  await symlink(join(built, 'node_modules'), join(modules, 'synod/node_modules'));
  await writeFile(join(modules, 'synod/dist/version.js'), `export const VERSION = '${version}';\n`);
  await chmod(join(modules, 'synod/dist/main.js'), 0o755);
  await mkdir(join(modules, '.bin'));
  await symlink('../synod/dist/main.js', join(modules, '.bin/synod'));
}

/** Machines as OPERATE.md sets them up. Each has a network namespace, and a directory in place of its root. */
export async function createSite() {
  const home = await emptyDirectory();
  const network = await createNetwork();
  const versions = { '0.1.0': VERSION, NEW: `${VERSION}-next` };
  for (const [name, version] of Object.entries(versions)) await install(join(home, name), version);
  const rooted = (host: number, text: string) =>
    text.replace(/^sudo (-u synod )?/gm, '').replace(/\/(etc|opt|var\/lib)\/synod/g, `${home}/n${host}$&`);
  const shell = (host: number, script: string) => {
    const path = `PATH=${home}/0.1.0/node_modules/.bin:${dirname(process.execPath)}:$PATH`;
    const direct = 'unset https_proxy HTTPS_PROXY all_proxy ALL_PROXY';
    return beginWith('ip', network.on(host, 'bash', '-ec', [path, direct, rooted(host, script)].join('\n')), '', home);
  };
  /** Runs a script that must succeed. Returns what it prints. */
  const run = async (host: number, script: string) => {
    const { code, out, err } = await shell(host, script).ended;
    expect(code, `${script}\n${out}\n${err}`).toBe(0);
    return out;
  };
  /** As an admin would, it repeats commands that failed because nodes were slow. */
  const admin = async (script: string, tries = 20): Promise<string> => {
    const { code, out, err } = await shell(ADMIN, block('access') + script).ended;
    if (code !== 0 && SLOW.test(err) && tries > 1) return admin(script, tries - 1);
    expect(code, `${script}\n${out}\n${err}`).toBe(0);
    return out;
  };
  await run(ADMIN, block('secrets'));
  const nodes = new Map<number, Begun>();
  return {
    home,
    network,
    nodes,
    rooted,
    shell,
    run,
    admin,
    /** Step 2 of the page. */
    async install(host: number): Promise<void> {
      await network.add(host);
      const links = Object.keys(versions).map((name) => `ln -s ${home}/${name} /opt/synod/${name}`);
      const script = [
        'mkdir -p /opt/synod /etc/synod/certs /var/lib/synod',
        ...links,
        'ln -sfn /opt/synod/0.1.0 /opt/synod/current',
        'cp users.json /etc/synod',
        `cp certs/ca.pem certs/n${host}.pem certs/n${host}-key.pem /etc/synod/certs`,
      ];
      await run(host, script.join('\n'));
      await writeFile(rooted(host, '/etc/synod/node.json'), rooted(host, configOf(host)));
    },
    /** Starts a node as the unit does. `variables`: its environment, as a shell has it. */
    start(host: number, variables = ''): Begun {
      const [, command] = /^ExecStart=(.*)$/m.exec(block('unit')) ?? [];
      const node = shell(host, `${variables} exec ${command}`);
      nodes.set(host, node);
      return node;
    },
  };
}

export type Site = Awaited<ReturnType<typeof createSite>>;
