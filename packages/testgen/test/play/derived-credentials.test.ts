import { credentialsOf, play } from '@synod/testgen/play';
import { expect, it } from 'vitest';

/** The fingerprint of `'Too short'`. Written tests hold such fingerprints, so the hash must not change. */
const token = credentialsOf({}).derived('(secret)', '7686a');
const test = { start: { context: { token } }, steps: [] };

const showing =
  (value: string, idFields: string[] = []) =>
  () => ({ idFields, start() {}, send() {}, observe: () => ({ context: { token: value } }) });

it('a derived credential matches only its value', async () => {
  await play(showing('Too short'), test);
  await expect(play(showing('Too long'), test, { deadlineMs: 0 })).rejects.toThrow(/differs from its fingerprint/);
});

it('a derived credential that is an id is paired with the id of the system', async () => {
  await play(showing('its own', ['token']), test);
});
