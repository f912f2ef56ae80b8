import { SynodError } from '@synod/protocol';
import { Output } from '@synod/terminal/output';
import { synod, synodJson } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished, vi } from 'vitest';

it('explains a code in upper or lower case, with its remedy and the file of all codes', async () => {
  const { code, out } = await synod('explain', 'kv_timeout');
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^KV_TIMEOUT: .+\nWhat to do: .+\nAll codes: \S*packages\/cli\/ERRORS\.md\n$/),
  ]);
});

it('lists the codes that contain a substring, and fails if none does', async () => {
  const { codes } = await synodJson<{ codes: { code: string }[] }>('explain', 'port_in');
  expect(codes.map(({ code }) => code)).toEqual(['PORT_IN_USE', 'PORT_INVALID', 'ENTITY_EXPORT_INVALID']);
  expect(await synod('explain', 'NO_SUCH')).toMatchObject({ code: 2, err: expect.stringContaining('"NO_SUCH"') });
});

it.each([
  [true, /Wait\.\n.*More: synod explain KV_BUSY/],
  [false, /^.*KV_BUSY: Wait\. .*More: synod explain KV_BUSY.*\n$/],
])(
  'an error points to its explanation on a terminal, and is a single line otherwise (terminal: %s)',
  (isTTY, expected) => {
    const before = process.stderr.isTTY;
    onTestFinished(() => void Object.assign(process.stderr, { isTTY: before }));
    Object.assign(process.stderr, { isTTY });
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    new Output(false).error(new SynodError('KV_BUSY', 'Wait.'));
    expect(write.mock.calls[0]?.[0]).toMatch(expected);
  },
);

it('SynodError, --json errors and `synod explain` give the same docs link', async () => {
  const { docs } = await synodJson('explain', 'FILE_UNREADABLE');
  expect(docs).toBe('reference/errors.html#FILE_UNREADABLE');
  expect(new SynodError('FILE_UNREADABLE', 'Look again.').docs).toBe(docs);
  expect(JSON.parse((await synod('replay', '/nowhere.json', '--json')).err).error.docs).toBe(docs);
});
