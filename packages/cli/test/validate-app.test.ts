import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { encodeRecording } from '@synod/protocol';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { bank } from './fixtures/bank.ts';

it("synod validate accepts an app's trace with an event field named `from` and a refused event", async () => {
  const clock = createVirtualClock();
  const system = await createSystem({ node: 'a', clock, log: false });
  const lines = [JSON.stringify({ type: 'header', format: 'synod-trace', version: 2, recording: { changed: {} } })];
  system.trace$.subscribe((record) => lines.push(encodeRecording(record, {})));
  const actor = await system.spawn('ann@example.com', bank);
  for (const fields of [{ note: 'rent' }, {}, { note: 'tea', from: 'alice', at: 'noon' }]) {
    actor.send({ type: 'TRANSFER', ...fields });
    await clock.advance(20);
  }
  await system.shutdown();
  const file = join(await emptyDirectory(), 'bank.jsonl');
  await writeFile(file, `${lines.join('\n')}\n`);
  const machine = `${fileURLToPath(new URL('fixtures/bank.ts', import.meta.url))}#bank`;
  const { out, err } = await synod('validate', file, '--machine', machine);
  expect(out + err).toMatch(/^valid.*4 steps/);
});
