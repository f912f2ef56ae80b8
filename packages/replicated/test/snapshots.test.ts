import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

// Runs in a separate process, because msgpackr chooses its decoder when it is loaded.
const PROGRAM = `
import { packedSnapshots } from '${new URL('../dist/commands/snapshots.js', import.meta.url).href}';
const text = '\\ufeffname;price\\r\\n' + 'apple;1\\r\\n'.repeat(8);
const { save, restore } = packedSnapshots((state) => state);
console.log(restore(save(new Map([['prices', text]]))).get('prices') === text);
`;

it("a snapshot preserves a byte order mark in text, even without msgpackr's native decoder", async () => {
  const env = { ...process.env, MSGPACKR_NATIVE_ACCELERATION_DISABLED: 'true' };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', PROGRAM], { env });
  expect(stdout).toBe('true\n');
});
