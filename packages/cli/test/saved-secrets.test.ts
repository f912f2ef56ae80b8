/** @module-tag slow */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, synod, synodJson } from '@synod/test-support/command/synod';
import { loadRecording } from '@synod/workbench/labs/open-run';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/login.mjs', import.meta.url));
const SECRET = /SEKRET|975246/;

it.each([['check'], ['sim', '--seeds', '1..20'], ['property', '--seed', '1']])(
  'a run that %s saves has no credential of the cases, and repeats',
  async (command, ...flags) => {
    const file = join(await emptyDirectory(), 'run.json');
    await synod(command, MODULE, ...flags, '--save', file);
    const text = await readFile(file, 'utf8');
    expect(text).not.toMatch(SECRET);
    expect(text).toContain('"user":"ann"');
    expect(await synodJson('replay', file)).toMatchObject({ repeats: true });
    expect(JSON.stringify(await loadRecording(file))).not.toMatch(SECRET);

    await writeFile(file, text.replaceAll('"pin"]', '"gone"]'));
    const { err } = await synod('replay', file);
    expect(err).toContain('RUN_NOT_REPEATABLE');
    expect(err).toContain('cases.events.SUBMIT.0.gone');
  },
);
