import { inspect } from 'node:util';
import { check } from '@synod/checker';
import { startInspector } from '@synod/inspector';
import { publishTrace } from '@synod/inspector/publisher';
import {
  encodeRecording,
  encodeTrace,
  type NodeView,
  type Property,
  type Specification,
  type TraceRecord,
} from '@synod/protocol';
import { withoutSecrets } from '@synod/protocol/internal/secrets';
import type { Model } from '@synod/protocol/internal/verify';
import { createMemoryNetwork, createSystem, type LogEntry, randomKey } from '@synod/runtime';
import { simulate } from '@synod/simulator';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { authenticationServer, client, service, specification, ticketGrantingServer } from '../index.ts';

/** How a part of a key would look in a text. Base64 depends on where the key begins, so it has three forms. */
function encodingsOf(key: string): readonly string[] {
  const bytes = Buffer.from(key, 'hex');
  const head = [...bytes.subarray(0, 8)];
  const base64 = [bytes, Buffer.from(key)].flatMap((each) =>
    [0, 1, 2].flatMap((shift) =>
      (['base64', 'base64url'] as const).map((form) => each.subarray(shift, shift + 12).toString(form)),
    ),
  );
  const hex = [key.slice(0, 16), key.slice(-16)].flatMap((part) => [part, part.toUpperCase()]);
  const indexed = JSON.stringify(Uint8Array.from(head)).slice(0, -1);
  return [...hex, ...base64, head.join(), indexed, Buffer.from(head).toString('latin1'), BigInt(`0x${key}`).toString()];
}

/** The keys that appear in trace records, in memory or serialised, or in any other value. */
function leaked(
  keys: ReadonlySet<string>,
  trace: readonly TraceRecord[],
  ...more: readonly unknown[]
): readonly string[] {
  const whole = inspect([trace, more], { depth: null, maxArrayLength: null, maxStringLength: null });
  const text = [whole, ...trace.flatMap((record) => [encodeTrace(record), encodeRecording(record, {})])]
    .join()
    .replaceAll(/\s/g, '');
  return [...keys].filter((key) => encodingsOf(key).some((form) => text.includes(form)));
}

/** Collects the cryptographic keys found in a machine's context or emitted events. */
class Keys extends Set<string> {
  readonly note = (value: unknown): void => {
    const found = (_: string, inner: unknown) =>
      JSON.stringify(inner)
        .match(/[0-9a-f]{64}/g)
        ?.forEach((key) => void this.add(key));
    withoutSecrets(value, ['key', 'keys', 'subkey'], found);
  };

  /** A property that is always true, and serves only to collect the keys of every state. */
  readonly spy: Property = {
    name: 'Spy',
    source: '',
    kind: 'always',
    holds: (nodes: readonly NodeView[]) => {
      this.note(nodes);
      return true;
    },
  };
}

/** A realm on three nodes. */
async function realm(keys: Keys) {
  const network = createMemoryNetwork({ serialise: true });
  const trace = [] as TraceRecord[];
  const log = [] as LogEntry[];
  const start = async (node: string) => {
    const system = await createSystem({ node, transport: network.transport(), log: (entry) => log.push(entry) });
    onTestFinished(() => system.kill());
    system.trace$.subscribe((record) => trace.push(record));
    return system;
  };
  const kdc = await start('kdc');
  const server = await start('server');
  const laptop = await start('laptop');
  const key = randomKey();
  const alice = randomKey();
  const files = randomKey();
  keys.note({ keys: [key, alice, files] });
  await kdc.spawn('as', authenticationServer, { input: { key, keys: { alice } } });
  await kdc.spawn('tgs', ticketGrantingServer, { input: { key, keys: { files } } });
  await server.spawn('files', service, { input: { sname: 'files', key: files } });
  const input = { cname: 'alice', authenticationServer: 'as@kdc', ticketGrantingServer: 'tgs@kdc' } as const;
  const user = await laptop.spawn('alice', client, { input });
  user.snapshots$.subscribe(({ context }) => keys.note(context));
  user.emitted$.subscribe(keys.note);
  const ask = (request: Parameters<typeof user.send>[0]) =>
    new Promise<string>((resolve) => {
      user.on('*', ({ type }) => resolve(type));
      user.send(request);
    });
  const run = async () => [
    await ask({ type: 'kerberos.login', key: files }),
    await ask({ type: 'kerberos.login', key: alice }),
    await ask({ type: 'kerberos.renew' }),
    await ask({ type: 'kerberos.authenticate', sname: 'files', address: 'files@server' }),
  ];
  return { laptop, trace, log, run, alice };
}

const OUTCOMES = ['kerberos.failed', 'kerberos.loggedIn', 'kerberos.loggedIn', 'kerberos.authenticated'];

describe('no key appears, in any encoding,', () => {
  it("in the runtime's traces and logs; nor does the entropy or a nonce", async () => {
    const keys = new Keys();
    const drawn = vi.spyOn(crypto, 'getRandomValues');
    onTestFinished(() => drawn.mockRestore());
    const { laptop, trace, log, run, alice } = await realm(keys);
    expect(await run()).toEqual(OUTCOMES);
    laptop.send('as@kdc', { type: 'kerberos.login', key: alice });
    laptop.send('as@kdc', { type: 'KRB_AS_REQ', padata: [alice] });
    await expect.poll(() => log.map(({ code }) => code)).toEqual(['MESSAGE_UNKNOWN', 'MESSAGE_INVALID']);
    // Three long-term keys, three session keys, two subkeys for replies, and the subkey of the service.
    expect(keys.size).toBe(9);
    for (const { value } of drawn.mock.results) if (value.length === 32) keys.add(Buffer.from(value).toString('hex'));
    expect(keys.size).toBeGreaterThan(20);
    expect(leaked(keys, trace, log)).toEqual([]);
    expect(new Set(JSON.stringify(trace).match(/(?<="(nonce|challenge)":)[^,}]*/g))).toEqual(new Set(['"(secret)"']));
  });

  it('in the data sent to an inspector', { tags: 'exhaustive' }, async () => {
    const keys = new Keys();
    const inspector = await startInspector({ background: true });
    onTestFinished(() => inspector.stop());
    const { laptop, run } = await realm(keys);
    const publisher = publishTrace({
      url: inspector.publishUrl,
      token: inspector.publisherToken,
      node: 'laptop',
      trace$: laptop.trace$,
    });
    onTestFinished(() => publisher.stop());
    const shown = () => JSON.stringify(inspector.world.laptop?.actors['alice@laptop']) ?? '';
    await expect.poll(shown).toContain('loggedOut');
    expect(await run()).toEqual(OUTCOMES);
    await expect.poll(shown).toContain('"ticket":{"sname":"files","encPart":"(secret)"},"key":"(secret)"');
    expect(leaked(keys, [], inspector.world)).toEqual([]);
  });

  it("in a simulated trace, unless the protocol's `secrets` list is emptied", () => {
    const run = (roles: Specification['roles']) => {
      const keys = new Keys();
      const simulations = specification.simulations.map((simulation) => ({
        ...simulation,
        configure: (size: { nodes: number; clients: number }) => ({
          ...simulation.configure(size),
          properties: [keys.spy],
        }),
      }));
      const options = { seed: 1, seconds: 1, nodes: 1, clients: 1, faults: [], trace: true, guards: true };
      return leaked(keys, simulate({ ...specification, roles, simulations }, options).trace ?? []);
    };
    expect(run(specification.roles)).toEqual([]);
    expect(run({ ...specification.roles, client: { ...client, secrets: [] } }).length).toBeGreaterThan(2);
  });

  it("in the checker's runs", { tags: 'exhaustive' }, () => {
    const keys = new Keys();
    const configuration = (specification.models.find(({ name }) => name === 'insider') as Model).configure(4);
    const { properties } = check(
      { ...configuration, properties: [...configuration.properties, keys.spy] },
      specification.roles,
    );
    const run = properties.find(({ name }) => name === 'Intruder Is a User')?.trace;
    expect(run?.steps.length).toBeGreaterThan(8);
    expect(leaked(keys, run?.trace ?? [], run?.steps)).toEqual([]);
  });
});
