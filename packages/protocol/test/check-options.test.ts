import { checkOptions, warnOfMisspeltKeys } from '@synod/statechart/internal';
import { describe, expect, it, vi } from 'vitest';
import { checkNodeOptions } from '../src/host/internal.ts';

interface Options {
  readonly url?: string;
  readonly timeoutMs?: number;
  readonly queue?: { readonly maxBytes?: number };
  readonly trust?: { readonly clusterKey: string } | { readonly crl: string };
}

const SECRET = 'f3a1c0de-77aa-4b1e-9c55-0123456789ab';

const WITHIN = { queue: 'maxBytes', trust: 'clusterKey crl' } as const;

const open = (options: unknown, check = checkOptions) =>
  check('open', options as Options, 'url timeoutMs queue trust', { within: WITHIN });

const refusal = (message: unknown) => expect.objectContaining({ code: 'OPTION_UNKNOWN', definite: true, message });

describe('an unknown option', () => {
  it.each<[object, string]>([
    [{ timeoutMS: 1 }, '"timeoutMS"; the closest name is "timeoutMs".'],
    [{ timeout: 1 }, '"timeout"; the closest name is "timeoutMs".'],
    [{ timeoutSeconds: 1 }, '"timeoutSeconds"; the closest name is "timeoutMs".'],
    [{ serverUrl: SECRET }, '"serverUrl"; the closest name is "url".'],
    [{ ulr: SECRET }, '"ulr"; the closest name is "url".'],
    [{ queue: { maxByte: 1 } }, '"queue.maxByte"; the closest name is "maxBytes".'],
    [{ maxBytes: 1 }, '"maxBytes"; "maxBytes" belongs to queue.'],
    [{ queue: { timeotMs: 1 } }, '"queue.timeotMs"; "timeoutMs" belongs to the top level.'],
    [{ colour: SECRET }, '"colour"; use url, timeoutMs, queue, trust.'],
    [{ constructor: 1 }, '"constructor"; use url, timeoutMs, queue, trust.'],
    [{ [SECRET]: 'ann' }, '"(secret)"; use url, timeoutMs, queue, trust.'],
  ])('is refused, without its value: %j', (options, text) => {
    expect(() => open(options)).toThrow(refusal(`open has no option ${text}`));
  });

  it('passes without a value, unless that counts', () => {
    open({ colour: undefined });
    expect(() =>
      checkOptions('list', { onwer: undefined } as Options, 'url timeoutMs queue trust', { countsUndefined: true }),
    ).toThrow('"onwer"');
  });

  it('of a node names the function to which it belongs', () => {
    expect(() => open({ storage: {} }, checkNodeOptions)).toThrow('"storage" belongs to createSystem.');
  });
});

it.each([[SECRET], [''], [200], [true], [[1]], [() => {}], [Promise.resolve({})], [new AbortController().signal]])(
  'another value in place of the options is refused: %s',
  (value) => {
    const text =
      /^open has a (text|value of the type \w+) in place of its options; pass an object with url, [\w, ]+\.$/;
    expect(() => open(value)).toThrow(refusal(expect.stringMatching(text)));
  },
);

it('valid options pass, also if they are absent or have another prototype', () => {
  class Settings {
    url = 'a';
  }
  const valid = { url: 'a', queue: { maxBytes: 1 }, trust: { crl: '' } };
  for (const options of [
    valid,
    { queue: null },
    undefined,
    null,
    false,
    new Settings(),
    new Request('http://localhost'),
    Object.create(null),
  ])
    expect(() => open(options)).not.toThrow();
});

it('among free keys, only a misspelling of a missing name gets a warning, once', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  for (const _ of [1, 2]) warnOfMisspeltKeys('close', ['forse', 'colour', 'mode', 'made'], ['force', 'mode']);
  expect(warn.mock.calls).toEqual([
    ['synod: OPTION_UNKNOWN: close has no option "forse"; the closest name is "force".'],
  ]);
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
