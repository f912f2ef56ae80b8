import { expect, test } from 'vitest';
import { HOUR, start } from './history-support.ts';

test.each([
  [{ keepDoneMs: HOUR - 1 }, ['keepDoneMs']],
  [{ keyTtlMs: HOUR, timeoutMs: 2 * HOUR }, ['keyTtlMs']],
  [{ redact: ['token', '!fromToken'] }, ['!fromToken']],
  [{ keepDoneMs: HOUR, keyTtlMs: 0, redact: ['iban', '!fromToken'] }, []],
  [{ historyMs: 0, keepDoneMs: 0, timeoutMs: Infinity }, []],
])('the options %j get warnings about %j', async (options, names) => {
  const { t } = await start({}, options);
  expect(t.logs).toMatchObject(names.map((name) => ({ code: 'OPTION_CONFLICT', text: expect.stringContaining(name) })));
});

test('a doubtful item of redact gets a warning', async () => {
  const { t } = await start({}, { redact: ['iban,ssn'] });
  expect(t.logs).toMatchObject([{ code: 'OPTION_INVALID', text: expect.stringContaining('"iban,ssn"') }]);
});
