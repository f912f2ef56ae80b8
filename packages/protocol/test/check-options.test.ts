import { checkOptions } from '@synod/statechart/internal';
import { describe, expect, it, vi } from 'vitest';
import { checkNodeOptions } from '../src/host/internal.ts';

interface Options {
  readonly url?: string;
  readonly timeoutMs?: number;
  readonly queue?: { readonly maxBytes?: number };
  readonly trust?: { readonly clusterKey: string } | { readonly crl: string };
}

const SECRET = 'f3a1c0de-77aa-4b1e-9c55-0123456789ab';

/** Returns the warnings about each of `all`, given in turn to a function with one log. */
function warningsOf(check: typeof checkOptions, ...all: unknown[]): string[] {
  const warnings: string[] = [];
  const log = { warn: (code: string, text: string) => void warnings.push(`${code}: ${text}`) };
  for (const options of all) {
    const within = { queue: 'maxBytes', trust: 'clusterKey crl' } as const;
    check('open', options as Options, 'url timeoutMs queue trust', { within, log });
  }
  return warnings;
}

describe('an unknown option', () => {
  it.each<[object, string]>([
    [{ timeoutMS: 1 }, '"timeoutMS"; the closest name is "timeoutMs".'],
    [{ timeout: 1 }, '"timeout"; the closest name is "timeoutMs".'],
    [{ timeoutSeconds: 1 }, '"timeoutSeconds"; the closest name is "timeoutMs".'],
    [{ ulr: SECRET }, '"ulr"; the closest name is "url".'],
    [{ queue: { maxByte: 1 } }, '"queue.maxByte"; the closest name is "maxBytes".'],
    [{ maxBytes: 1 }, '"maxBytes"; "maxBytes" belongs to queue.'],
    [{ queue: { timeotMs: 1 } }, '"queue.timeotMs"; "timeoutMs" belongs to the top level.'],
    [{ colour: SECRET }, '"colour"; use url, timeoutMs, queue, trust.'],
    [{ constructor: 1 }, '"constructor"; use url, timeoutMs, queue, trust.'],
    [{ [SECRET]: 'ann' }, '"(secret)"; use url, timeoutMs, queue, trust.'],
  ])('gets one warning, without its value: %j', (options, text) => {
    expect(warningsOf(checkOptions, options, options)).toEqual([`OPTION_UNKNOWN: open has no option ${text}`]);
  });

  it('gets no warning without a value, and neither do valid options or other values', () => {
    const valid = { url: 'a', queue: { maxBytes: 1 }, trust: { crl: '' } };
    expect(warningsOf(checkOptions, { colour: undefined }, valid, { queue: null }, undefined, 'ab', [1])).toEqual([]);
  });

  it('cannot flood the log', () => {
    const many = Array.from({ length: 1_100 }, (_, index) => ({ [`key${index}`]: 1 }));
    expect(warningsOf(checkOptions, ...many)).toHaveLength(1_000);
  });

  it('is reported on the console if there is no log', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    checkOptions('close', { forse: true } as { force?: boolean }, 'force');
    expect(warn.mock.calls).toEqual([
      ['synod: OPTION_UNKNOWN: close has no option "forse"; the closest name is "force".'],
    ]);
  });
});

describe('a node', () => {
  it.each<object>([
    { clusterKey: SECRET },
    { cluster_key: SECRET },
    { psk: SECRET },
    { encryptionKey: SECRET },
    { verifyClient: () => false },
    { options: { ws: { trust: { clusterKey: SECRET } } } },
    { turst: { crl: SECRET } },
    { trust: { clustrKey: SECRET } },
    { queue: { tokens: {} } },
    { tokns: () => 'ann' },
    { rule: [] },
    { accessRules: {} },
    { access: {} },
    { denyList: [] },
    { whitelist: [] },
    { authorise: () => true },
    { tsl: {} },
    { Users: [] },
    { security: { clusterKey: SECRET } },
    { [SECRET]: 'ann' },
  ])('refuses a credential or access rule that would have no effect, each time: %j', (options) => {
    const error = { code: 'OPTION_MISPLACED', message: expect.not.stringContaining(SECRET) };
    const check = () => warningsOf(checkNodeOptions, options);
    expect(check).toThrow(expect.objectContaining(error));
    expect(check).toThrow(expect.objectContaining(error));
  });

  it.each<object>([{ author: 'ann' }, { cluster: 'a' }, { routes: [] }, { ttl: 1 }, { tls: false }, { port: 1 }])(
    'only warns about %j',
    (options) => expect(warningsOf(checkNodeOptions, options)).toHaveLength(1),
  );

  it('names the function to which an option belongs', () => {
    expect(warningsOf(checkNodeOptions, { storage: {} })[0]).toContain('"storage" belongs to createSystem.');
  });
});

it('a list of names compiles only if it has exactly the keys of the type', () => {
  const options: Pick<Options, 'url' | 'trust'> = {};
  // @ts-expect-error: `trust` is missing
  checkOptions('open', options, 'url');
  // @ts-expect-error: the type has no `port`
  checkOptions('open', options, 'url trust port');
  // @ts-expect-error: `crl` is missing
  checkOptions('open', options, 'url trust', { within: { trust: 'clusterKey' } });
});
