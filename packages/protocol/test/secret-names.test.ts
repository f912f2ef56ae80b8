import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SecretPolicy } from '../src/secrets/policy.ts';
import { checkRedact } from '../src/secrets/secret-names.ts';

const MANUAL = readFileSync(new URL('../../docs/reference/secrets.md', import.meta.url), 'utf8');

/** The names in a row of the manual's table. */
const listed = (rule: string): string[] =>
  (MANUAL.split(`\n| ${rule} |`)[1]?.split('\n')[0] ?? '').split('`').filter((_, at) => at % 2 === 1);

const isHidden = (name: string, redact?: string[]) => SecretPolicy.of(redact).hides([], {}, name, 'text');

it('the built-in names follow the manual', () => {
  const endings = listed('ends in');
  const whole = listed('is');
  const others = listed('is not covered, such as');
  expect([endings.length, whole.length, others.length]).toEqual([27, 6, 3]);
  const forms = (name: string) => [name, `${name}s`, name.toUpperCase(), name.replace(/[A-Z]/, '_$&')];
  expect([...endings, ...whole].flatMap(forms).filter((name) => !isHidden(name))).toEqual([]);
  expect(endings.filter((name) => !isHidden(`my${name}`))).toEqual([]);
  expect([...whole.map((name) => `my${name}`), ...others].filter((name) => isHidden(name))).toEqual([]);
});

it('a saved trace keeps the fields that its release did not hide', () => {
  const policy = SecretPolicy.ofSavedTraces();
  const text = '/a?sessionId=s1 {"signingKey":"k"}';
  expect([policy.hides([], {}, 'passwordHash', 'h'), policy.text(text)]).toEqual([false, text]);
  expect(SecretPolicy.of().text(text)).toBe('/a?sessionId=(secret) {"signingKey":"(secret)"}');
});

it('a name in redact hides its plural, but a plural does not hide the name', () => {
  expect([isHidden('ibans', ['iban']), isHidden('iban', ['ibans'])]).toEqual([true, false]);
});

it.each(['iban,ssn', 'iban;ssn', 'iban|ssn', 'user["iban"]', "user['iban']", '*iban*', '*', 'context.*', '!', '!a,b'])(
  'the item %j of redact is refused',
  (item) =>
    expect(() => checkRedact(['iban', item])).toThrow(
      expect.objectContaining({ code: 'OPTION_INVALID', message: expect.stringContaining(JSON.stringify(item)) }),
    ),
);

it('names, paths and exemptions are accepted', () => {
  const items = ['iban', 'x-id', '$ref', 'größe', 'context.user.ssn', 'users.*.ssn', 'users[0].ssn', '!a.token', '2'];
  // The empty item comes from `''.split(',')`.
  expect(() => checkRedact([...items, 'users[*].ssn', 'user.*', ''])).not.toThrow();
});

it.each(["mother's name", 'https://example.com/email', '@id', 'user:ssn', 'user[email]', 'input', 'context', '1.2'])(
  'the unusual name %j is accepted, and hides its field',
  (name) => {
    checkRedact([name]);
    expect(isHidden(name, [name])).toBe(true);
  },
);

it.each(['$.user.iban', '$..iban', '$.context.user.iban'])('the JSONPath %j hides its field', (path) => {
  checkRedact([path]);
  expect(SecretPolicy.of([path]).hides(['user'], {}, 'iban', 'text')).toBe(true);
});
