import { redactWithCopies, SecretPolicy, secretsIn } from '@synod/protocol/internal/secrets';
import { expect, it } from 'vitest';

const shown = (value: unknown) => redactWithCopies(value, secretsIn(value));

it.each([
  ['https://a.test/reset?token=SEKRET-41', 'SEKRET-41'],
  ['password=SEKRET%2B41+a&b=1', 'SEKRET+41 a'],
  ['{"password":"SEKRET\\"41"}', 'SEKRET"41'],
  ['{"value":"SEKRET-41","name":"password"}', 'SEKRET-41'],
  ['postgres://app:SEKRET%2F41@a.test/x', 'SEKRET/41'],
  ['sent Bearer SEKRET-41-SEKRET', 'SEKRET-41-SEKRET'],
])('the secret within %s is hidden where it is copied', (text, secret) => {
  expect(shown({ text, path: `/reset/${secret}` })).toMatchObject({ path: '/reset/(secret)' });
});

it('the digits of a secret number are a copy of it', () => {
  expect(secretsIn({ otp: 918273 }).text('918273')).toBe('(secret)');
});

it.each(['SEKRET/a+b=', '/SEKRET', '12ab/SEKRET', 'a/b@SEKRET'])('the password %s of a URL is hidden', (password) => {
  const url = `postgres://app:${password}@a.test/x`;
  expect(SecretPolicy.of().text(url)).toBe('postgres://app:(secret)@a.test/x');
  expect(SecretPolicy.ofSavedTraces().text(url)).toBe(url);
});

it.each([
  'http://host:8080/@scope/name',
  'http://[::1]:8080/@scope/name',
  'file://C:/app/@scope/name',
  'mongodb://a:27017,b:27017/x?user=ann@a.test',
])('%s has no password', (url) => {
  expect(SecretPolicy.of().text(url)).toBe(url);
});

it.each(['SEKRET%20a%2F(b)', 'SEKRET+a%2F%28b%29'])('the encoded copy %s is hidden', (copy) => {
  expect(shown({ password: 'SEKRET a/(b)', url: `/x?p=${copy}&a=1` })).toMatchObject({ url: '/x?p=(secret)&a=1' });
});

it('Basic hides only the base64 of a user and a password', () => {
  const text = `sent Basic ${btoa('app:SEKRET')} twice`;
  expect(SecretPolicy.of().text(text)).toBe('sent Basic (secret) twice');
  expect(SecretPolicy.ofSavedTraces().text(text)).toBe(text);
  expect(SecretPolicy.of().text(`Basic ${btoa('{"alg":"HS256"}')}.SEKRET.SEKRET`)).toBe('Basic (secret)');
  for (const plain of ['Basic plan', 'Basic information', `Basic ${btoa('no colon')}`])
    expect(SecretPolicy.of().text(plain)).toBe(plain);
});

it.each([
  'POST /charges HTTP/1.1\r\nx-api-key: §\r\nHost: a.test\r\n\r\n',
  'GET / HTTP/1.1\r\napikey: §\r\nPrivate-Token:§\r\nCookie: §\r\n',
  'refused with Authorization: §\nafter 3 tries',
  "curl -H 'Authorization: Bearer §' -H 'X-Auth-Token: §' a.test",
  "{ 'api-key': '§', cookie: '§', accept: 'text/plain' }",
])('the headers in %j are hidden', (pattern) => {
  const hidden = pattern.replaceAll('§', '(secret)');
  for (const secret of ['SEKRET', 'a=SEKRET; b=SEKRET', 'SSWS SEKRET'])
    expect(SecretPolicy.of().text(pattern.replaceAll('§', secret))).toBe(hidden);
  expect(SecretPolicy.of().text(hidden)).toBe(hidden);
});

it.each(['Invalid option token: give a text', 'the primary-key: 17', 'Cookie:\nnone'])('%j has no header', (text) => {
  expect(SecretPolicy.of().text(text)).toBe(text);
});
