import { describe, expect, it } from 'vitest';
import { parseJson } from '../src/text/json.ts';

const parsed = (text: string) => parseJson(text, 'The schedule a.json', 'SCHEDULE_INVALID');

describe('JSON that people write by hand', () => {
  it.each([
    ['comments', '// all\n{"a": [1, /* two */ 2]} // end'],
    ['trailing commas', '{"a": [1, 2,],}\n'],
    ['a byte order mark', '\ufeff{"a": [1, 2]}'],
    ['line ends of Windows', '{\r\n"a": [1,\r\n2]\r\n}\r\n'],
  ])('is parsed despite %s', (_, text) => {
    expect(parsed(text)).toEqual({ a: [1, 2] });
  });

  it.each([
    ['', 'is empty'],
    [' \n', 'is empty'],
    ['<!DOCTYPE html>\n<html>', 'is a web page, not JSON; save the file itself'],
    ['{\n  "a": [1,\n    2', 'is not valid JSON: it is cut off in line 3'],
    ['{\n  "a": "tw', 'is not valid JSON: it is cut off in line 2'],
    ['{\n  "a": 1\n  "b": 2\n}', 'is not valid JSON at line 3, column 3: a comma is missing'],
    ['{"a" 1}', 'is not valid JSON at line 1, column 6: a colon is missing'],
    ['{"a": }', 'is not valid JSON at line 1, column 7: a value is missing'],
    ["{'a': 1}", `is not valid JSON at line 1, column 2: 'a' is not a value; text needs "double quotes"`],
    ['{\r\n“a”: 1}', 'is not valid JSON at line 2, column 1: “a” is not a value; text needs "double quotes"'],
    ['{"a": 1; "b": 2}', 'is not valid JSON at line 1, column 8: ; is not expected here'],
    ['{"a": "C:\\dir"}', 'column 7: the string has an invalid escape; write a backslash as \\\\'],
    ['{"a": 1}}', 'is not valid JSON at line 1, column 9: the text should end here'],
  ])('is rejected with the position and cause of the error: %j', (text, says) => {
    expect(() => parsed(text)).toThrow(
      expect.objectContaining({ code: 'SCHEDULE_INVALID', message: expect.stringContaining(says) }),
    );
  });
});
