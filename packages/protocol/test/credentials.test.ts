/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { withoutCredentials } from '../src/secrets/credentials-in-text.ts';
import { encodeRecording, encodeTrace } from '../src/trace/json.ts';
import { plainJson } from '../src/trace/plain-json.ts';
import type { TraceRecord } from '../src/trace/trace.ts';

const json = JSON.stringify;

const TEXTS: readonly ((secret: string) => string)[] = [
  (password) => json({ user: 'ann', password, remember: true }),
  (apiKey) => json([{ deep: { apiKey }, n: 1 }], null, 2),
  (text) => json({ credentials: { all: [text], isValid: true }, user: 'ann' }),
  (text) => json({ tokens: [text] }),
  (pwd) => json({ pwd, passwordInput: pwd }),
  (text) => json(Object.entries({ authorization: text, accept: 'all' })),
  (value) => json([{ name: 'password', value }, { value: 'ann' }]),
  (password) => json({ body: json({ body: json({ password }) }) }),
  (password) => json(json({ password })),
  (password) => `A 5" disk refused "this": ${json({ password })} (503)`,
  (text) => json({ body: `password=${text}`, next: 1 }),
  (text) => `password=${text}&user=ann`,
  (text) => `user%5Bpin%5D=${text}&a=1`,
  (text) => `/login?next=/a?access_token=${text}`,
  (password) => `variables=${encodeURIComponent(json({ password }))}&a=1`,
  (text) => `--b\r\nContent-Disposition: form-data; name="cvc"\r\n\r\n${text}\r\n--b--`,
  (text) => `pg://me:${text}@db`,
  (text) => `Bearer ${text}`,
  (text) => `Authorization: Basic ${text}`,
];

describe.each(TEXTS.map((write) => [write('(secret)'), write('Z'.repeat(14))]))('the text %j', (shown, text) => {
  it('loses only its credential, and does not change again', () => {
    expect([withoutCredentials(text), withoutCredentials(shown)]).toEqual([shown, shown]);
  });

  it('shows no part of the credential, wherever a trace truncates it', () => {
    for (let characters = 1; characters <= text.length; characters++)
      expect(plainJson(text, { characters })).not.toContain('Z');
  });
});

it.each(['p@ss', '@p@s@'])('the password %s in a URL is hidden whole', (password) => {
  expect(withoutCredentials(`pg://me:${password}@db?to=a@b`)).toBe('pg://me:(secret)@db?to=a@b');
});

it('a password with quotes and a numeric PIN are hidden in JSON', () => {
  expect(withoutCredentials(json({ password: 'a"b\\', pin: 12 }))).toBe(
    json({ password: '(secret)', pin: '(secret)' }),
  );
});

it.each([
  ['Z', '(secret)'],
  [12, '(secret)'],
  [['Z'], ['(secret)']],
  ['', ''],
])('the value %j before its label in JSON becomes %j', (value, shown) => {
  const form = (value: unknown) =>
    json([{ value: 'ann' }, { value, id: 'a', rule: { value: 8 }, name: 'password' }, { value: 7, type: 'token' }]);
  expect(withoutCredentials(form(value))).toBe(form(shown));
});

it.each([
  '{ "token": 7, "tokens": [1, 2], "showPassword": true, "secret": "", "n": 1.0, "a": "\\u00e9" }',
  json({ url: 'http://host:80', mail: 'a@b' }),
  json({ touched: ['password', 'email'] }),
  'refused a write with token=7',
  'showPassword=true&password=&q=%22a%22',
])('%s holds no credential', (text) => {
  expect(withoutCredentials(text)).toBe(text);
});

it.each(['eyJ-', '"a', '"a":[', 'a', 'a=', '=%3D', '://a:', '\\"', ' ', '1,'])(
  'a long run of %j is scanned',
  (part) => {
    const text = `"${'k'.repeat(100_000)}":[${part.repeat(50_000)} &password=ZZZ`;
    expect(withoutCredentials(text).includes('ZZZ')).toBe(false);
  },
);

describe('a trace', () => {
  const record = (fields: object) => ({ seq: 1, at: 0, node: 'a', clock: {}, ...fields }) as TraceRecord;

  it('hides the same credentials as an app', () => {
    const value = { cardNumber: 'Z', cvc: 'Z', tokens: ['Z'], error: new Error('/a?token=Z'), name: 'pin', value: 'Z' };
    expect(json(plainJson(value, {}))).not.toContain('Z');
  });

  it('hides credentials in lists of entries and in keys, and tells the validator', () => {
    const event = { type: 'GET', headers: [['cookie', 'Z']], cache: { '/?token=Z': 1, '/?token=ZZ': 2 } };
    const text = encodeRecording(record({ type: 'receive', event }));
    expect(text).not.toContain('Z');
    expect(Object.values(JSON.parse(text).event.cache)).toEqual([1, 2]);
    expect(JSON.parse(text).types).toEqual([
      [['event', 'headers', 0], 'opaque', 'a secret'],
      [['event', 'cache'], 'opaque', 'a secret'],
    ]);
  });

  it('keeps the names of states', () => {
    const state = { otp: 'sent', password: 'empty' };
    expect(JSON.parse(encodeTrace(record({ type: 'transition', state }))).state).toEqual(state);
  });

  it('keeps fencing tokens, and tells the validator which texts it has changed', () => {
    const kept = {
      type: 'Token',
      value: 1,
      token: 7,
      tokens: [1, 2],
      lastTokens: { a: 1 },
      hasTokens: true,
      pin: null,
    };
    const line = JSON.parse(encodeRecording(record({ type: 'receive', event: { ...kept, body: 'pin=1' } })));
    expect(line.event).toEqual({ ...kept, body: 'pin=(secret)' });
    expect(line.types).toEqual([[['event', 'body'], 'opaque', 'a secret']]);
  });
});
