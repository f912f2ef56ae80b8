// Imitates Docker Compose for the shop, without an engine. Each service gets a network namespace.
// The image is a folder in which the Dockerfile's steps have run, with this computer's Node and user.
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { ADMIN_HOST, createNetwork } from '@synod/test-support/command/network';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { startPostgres } from '@synod/test-support/postgres';
import { expect, onTestFinished } from 'vitest';
import { shell } from './shell.ts';
import { outputOf } from './shop.ts';

type Variables = Record<string, string>;

const HOSTS: Record<string, number> = { a: 1, b: 2, db: 3 };

/** Forwards connections from the first address to the second. Each is a list of arguments in JSON. */
const RELAY = `const net = require('net'), [from, to] = process.argv.slice(1).map((each) => JSON.parse(each));
net.createServer((one) => {
  const other = net.connect(...to);
  one.on('error', () => other.destroy()).pipe(other).on('error', () => one.destroy()).pipe(one);
}).listen(...from, () => console.log('relays'));`;

const quoted = (words: readonly string[]) => words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');
const pairsIn = (text = ''): Variables =>
  Object.fromEntries([...text.matchAll(/\b([A-Z_]+)(?:: |=)([^\s,]+)/g)].map(([, name, value]) => [name, value]));

export async function buildImage(app: string): Promise<string> {
  const dockerfile = await readFile(join(app, 'Dockerfile'), 'utf8');
  const image = await emptyDirectory();
  const ignored = (await readFile(join(app, '.dockerignore'), 'utf8')).trim().split('\n');
  const excluded = quoted(ignored.map((line) => `--exclude=./${line.replaceAll('/', '')}`));
  for (const [, step, rest = ''] of dockerfile.matchAll(/^(COPY|RUN) (.*)$/gm))
    if (step === 'RUN') await outputOf(image, rest);
    else await outputOf(app, `tar -c ${excluded} ${rest.replace(/ \.\/?$/, '')} | tar -x -C '${image}'`);
  return image;
}

export async function imitateCompose(app: string) {
  const dockerfile = await readFile(join(app, 'Dockerfile'), 'utf8');
  const yaml = await readFile(join(app, 'compose.yaml'), 'utf8');
  const [command, healthCheck] = [/^CMD (.*)/m, /^ +CMD (.*)/m].map((at) => JSON.parse(at.exec(dockerfile)?.[1] ?? ''));
  const serviceOf = (name: string) => RegExp(`^  ${name}:\\n(    .*\\n)+`, 'm').exec(yaml)?.[0] ?? '';
  const [network, postgres, scratch] = await Promise.all([createNetwork(), startPostgres(), emptyDirectory()]);
  for (const host of Object.values(HOSTS)) await network.add(host);

  const hosts = Object.entries(HOSTS).map(([name, host]) => `10.0.0.${host} ${name}\n`);
  await writeFile(join(scratch, 'hosts'), `127.0.0.1 localhost\n${hosts.join('')}`);
  // `ip netns exec` gives each command its own mounts.
  const on = (host = ADMIN_HOST, folder: string, script: string) =>
    shell(folder, `mount --bind '${scratch}/hosts' /etc/hosts\n${script}`, ['ip', ...network.on(host)]);
  async function relay(host: number | undefined, from: unknown[], to: unknown[]) {
    const running = on(host, app, `exec ${quoted(['node', '-e', RELAY, JSON.stringify(from), JSON.stringify(to)])}`);
    expect(await running.shows(/relays/), running.output).toBe(true);
  }

  // The database listens outside the namespaces, so `db` reaches it through a socket file.
  const socket = join(scratch, 'db');
  const bridge = createServer((one) => {
    const other = connect(postgres.port, '127.0.0.1').on('error', () => one.destroy());
    one.on('error', () => other.destroy());
    one.pipe(other).pipe(one);
  }).listen(socket);
  onTestFinished(() => void bridge.close());
  await once(bridge, 'listening');
  await relay(HOSTS.db, [5432], [socket]);
  for (const name of ['a', 'b']) {
    const [, published, port] = /ports: \["127\.0\.0\.1:(\d+):(\d+)"\]/.exec(serviceOf(name)) ?? [];
    await relay(ADMIN_HOST, [Number(published), '127.0.0.1'], [Number(port), name]);
  }

  let image = '';
  let secrets: Variables = {};
  const containers = new Map<string, ReturnType<typeof shell>>();
  const exits: (number | null)[] = [];

  /** Runs the image's command as a service. `overrides` replace variables of the Compose file. */
  function run(name: string, overrides: Variables = {}) {
    const shared = /^x-shared: &shared\n( .*\n)+/m.exec(yaml)?.[0];
    const own = /environment: \{ <<: \*shared, (.*) \}/.exec(serviceOf(name))?.[1];
    const text = `${/^ENV .*/m.exec(dockerfile)} ${shared} ${own}`;
    const filled = text.replace(/\$\{(\w+):-\}/g, (_, secret) => secrets[secret] ?? '');
    const variables = pairsIn(
      filled.replace(/\$\{(\w+):\?\}/g, (_, secret) => secrets[secret] ?? expect.unreachable()),
    );
    const assignments = Object.entries({ ...variables, ...overrides }).map((pair) => pair.join('='));
    return on(HOSTS[name], image, `exec env ${quoted([...assignments, ...command])}`);
  }

  const probe = `${/^ENV (.*)/m.exec(dockerfile)?.[1]} ${quoted(healthCheck)}`;
  const isHealthy = async (name: string) => (await on(HOSTS[name], image, probe).status) === 0;

  async function stop(name: string) {
    const container = containers.get(name);
    await container?.stop();
    if (container) exits.push(await container.status);
  }

  async function crash(name: string) {
    const container = containers.get(name) ?? expect.unreachable();
    process.kill(Number(/Process (\d+) serves/.exec(container.output)?.[1]), 'SIGKILL');
    await container.status;
  }

  async function compose([action, ...words]: string[]) {
    // The app does not change, so one build is enough.
    if (action === 'build' || words.includes('--build')) image ||= await buildImage(app);
    if (action === 'build') return;
    expect([action, ...words]).toEqual(expect.arrayContaining(['up', '--detach', '--wait']));
    secrets = pairsIn(await readFile(join(app, '.env'), 'utf8'));
    secrets.POSTGRES_PASSWORD &&= new URL(postgres.url).password;
    const named = words.filter((word) => !word.startsWith('--'));
    const replace = async (name: string) => {
      await stop(name);
      const container = run(name);
      containers.set(name, container);
      expect(await container.shows(/serves /), container.output).toBe(true);
      await expect.poll(() => isHealthy(name), { interval: 500 }).toBe(true);
    };
    await Promise.all((named.length > 0 ? named : ['a', 'b']).map(replace));
  }

  /** Runs the lines of a script in the app's folder, where the published ports are. Returns their output. */
  async function type(script: string): Promise<string> {
    let output = '';
    for (const line of script.trim().split('\n')) {
      if (line.startsWith('docker compose ')) {
        await compose(line.split(' ').slice(2));
        continue;
      }
      const typed = on(ADMIN_HOST, app, `curl() { command curl --silent --noproxy '*' "$@"; }\n${line}`);
      expect(await typed.status, `${line}\n${typed.output}`).toBe(0);
      output += typed.output;
    }
    return output;
  }

  return { type, run, stop, crash, isHealthy, postgres, exits };
}
