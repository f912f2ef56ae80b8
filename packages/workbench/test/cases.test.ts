import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { loadCases } from '@synod/testgen/load';
import { describe, expect, it } from 'vitest';

describe('cases in a JSON file', () => {
  const cases = async (text: string): Promise<unknown> => {
    const path = join(await emptyDirectory(), 'cases.json');
    await writeFile(path, text);
    return loadCases(path);
  };

  it('may have comments and trailing commas', async () => {
    expect(await cases('{\n  // two carts\n  "inputs": [{ "cart": ["a"] }, { "cart": [] },],\n}')).toEqual({
      inputs: [{ cart: ['a'] }, { cart: [] }],
    });
  });

  it('are refused with the field that is wrong', async () => {
    await expect(cases('{"event": {"PAY": []}}')).rejects.toMatchObject({
      code: 'PAYLOAD_INVALID',
      message: expect.stringMatching(/cases\.json: The cases are invalid: event:/),
    });
  });
});
