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

test.each(['iban,ssn', '*iban*'])('the item %j of redact is refused at the start', async (item) => {
  await expect(start({}, { redact: [item] })).rejects.toMatchObject({
    code: 'OPTION_INVALID',
    message: expect.stringContaining(`"${item}"`),
  });
});
