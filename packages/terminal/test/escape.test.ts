import { escapeLine, escapeText } from '@synod/protocol/internal/values';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Output } from '../src/output.ts';

const HOSTILE = 'a\nb\x1b[2J\r\x9b\u202e';

/** Returns what `print` writes to standard output and standard error. */
function printed(isTTY: boolean, print: () => void): string {
  let text = '';
  for (const stream of [process.stdout, process.stderr]) {
    const before = { isTTY: stream.isTTY, write: stream.write };
    onTestFinished(() => void Object.assign(stream, before));
    Object.assign(stream, { isTTY, write: vi.fn((chunk) => (text += chunk)) });
  }
  print();
  return text;
}

it('a terminal shows the control characters of a key as escapes', () => {
  expect(printed(true, () => new Output(false).lines([HOSTILE, '\x1b[31m'], {}))).toBe(
    'a\\nb\\u001b[2J\\r\\u009b\\u202e\n\\u001b[31m\n',
  );
});

it.each(['result', 'remark', 'error'] as const)('%s() escapes control characters at a terminal', (method) => {
  expect(printed(true, () => new Output(false)[method](HOSTILE, {}))).toContain('b\\u001b[2J\\r\\u009b\\u202e');
});

it('a pipe gets the exact text', () => {
  expect(printed(false, () => new Output(false).lines([HOSTILE], {}))).toBe(`${HOSTILE}\n`);
});

it('JSON output that is escaped for a terminal still parses to the original value', () => {
  expect(JSON.parse(printed(true, () => new Output(true).lines([], HOSTILE)))).toBe(HOSTILE);
});

it('letters and emoji are not escaped', () => {
  const text = 'größe שלום 👩‍💻';
  expect([escapeLine(text), escapeText(text)]).toEqual([text, text]);
});
