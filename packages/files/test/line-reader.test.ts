import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { LineReader } from '../src/text/line-reader.ts';

const LINES = ['{"name":"größe"}', '', '{"name":"\u{1f600}","separator":"\u2028"}', '{"last":1}'];
const TEXT = LINES.join('\n');

/** UTF-16 in big-endian order, which `Buffer` cannot write. */
const utf16be = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

/** Reads the bytes in pieces of a size. */
function linesIn(bytes: Uint8Array, size = bytes.length): readonly string[] {
  const reader = new LineReader('a.jsonl');
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += size) lines.push(...reader.push(bytes.subarray(at, at + size)));
  return [...lines, ...reader.end()];
}

const FORMS: readonly (readonly [string, Buffer])[] = [
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${TEXT.replaceAll('\n', '\r\n')}\r\n`, 'utf16le')],
  ['UTF-16 without a byte order mark', Buffer.from(TEXT, 'utf16le')],
  ['big-endian UTF-16', utf16be(`\ufeff${TEXT}`)],
  ['big-endian UTF-16 without a byte order mark', utf16be(TEXT)],
  ['line ends of Windows', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
  ['carriage returns alone', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['a line end after the last line', Buffer.from(`${TEXT}\n`)],
  ['gzip', gzipSync(TEXT)],
  ['several gzip files in one', Buffer.concat([gzipSync(TEXT.slice(0, 12)), gzipSync(TEXT.slice(12))])],
  ['gzip of UTF-16', gzipSync(Buffer.from(`\ufeff${TEXT}`, 'utf16le'))],
];

describe('the lines of a text file', () => {
  it.each(FORMS)('are the same in %s, in pieces of any size', (_, bytes) => {
    for (const size of [1, 2, 3, 7, bytes.length]) expect(linesIn(bytes, size)).toEqual(LINES);
  });

  it('are an empty list for an empty file', () => {
    expect(linesIn(Buffer.alloc(0))).toEqual([]);
  });

  it('lose only the incomplete last character if a killed writer cut one short', () => {
    const cut = Buffer.concat([Buffer.from('{"a":"grö').subarray(0, -1), Buffer.from('\n{"b":1}\n')]);
    expect(linesIn(cut)).toEqual(['{"a":"gr', '{"b":1}']);
  });

  it('are not corrupted when the caller reuses its buffer', () => {
    const reader = new LineReader('a.jsonl');
    const buffer = Buffer.from('first');
    for (let piece = 0; piece < 3; piece++) {
      reader.push(buffer);
      buffer.fill('x');
    }
    expect(reader.end()).toEqual(['firstxxxxxxxxxx']);
  });
});

describe('a file that is not valid text is rejected with the reason', () => {
  const png = Buffer.from('89504e470d0a1a0a0000000d49484452', 'hex');

  it.each([
    ['a picture', png, 'it is a picture (png); give a text file'],
    ['a document', Buffer.from('%PDF-1.7\n%\xe2\xe3\n', 'latin1'), 'it is not text (pdf); give a text file'],
    ['an archive', Buffer.from('504b030414000000', 'hex'), 'it is not text (zip); give a text file'],
    ['anything else', Buffer.from([1, 2, 0, 3]), 'it is binary data; give a text file'],
    ['a packed picture', gzipSync(png), 'it is a picture (png); give a text file'],
    [
      'gzip that is cut off',
      gzipSync(TEXT).subarray(0, 40),
      'its gzip data is damaged or cut off; copy the file again',
    ],
    ['Latin-1', Buffer.from('one\ntwo grün\n', 'latin1'), 'line 2, column 7 is not UTF-8; save the file with'],
  ])('%s', (_, bytes, says) => {
    expect(() => linesIn(bytes)).toThrow(
      expect.objectContaining({
        code: 'FILE_UNREADABLE',
        message: expect.stringContaining(`Cannot read a.jsonl: ${says}`),
      }),
    );
  });
});
