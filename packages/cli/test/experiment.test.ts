/** @module-tag exhaustive */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from '@synod/test-support/command/packed';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { createProgram } from '../src/program.ts';

const command = createProgram().commands.find((each) => each.name() === 'experiment');
const names = command?.commands.map((each) => each.name()) ?? [];
const read = (file: string) => readFile(join(ROOT, 'packages/experiments', file), 'utf8');

describe('synod experiment', () => {
  it.each(names)('%s has a page, which shows its picture', async (name) => {
    expect(await read('README.md')).toContain(`](${name}.md)`);
    expect(await read(`${name}.md`)).toContain(`](${name}.svg)`);
    expect(await read(`${name}.md`)).toContain(`\nsynod experiment ${name} --svg ${name}.svg`);
  });

  it('refuses an unknown experiment', async () => {
    expect(await synod('experiment', 'three-generals')).toMatchObject({ code: 2, out: '' });
  });
});

describe('the page of an experiment', { tags: 'exhaustive' }, () => {
  it.each(names)('%s: its SVG and text blocks match the output of the command', async (name) => {
    const picture = join(await emptyDirectory(), 'picture.svg');
    const { code, out } = await synod('experiment', name, '--svg', picture);
    expect(code).toBe(0);
    const remedy = `run: npm run synod -- experiment ${name} --svg packages/experiments/${name}.svg`;
    expect(await read(`${name}.svg`), remedy).toBe(await readFile(picture, 'utf8'));
    for (const [, block] of (await read(`${name}.md`)).matchAll(/^```text\n(.*?)^```/gms)) expect(out).toContain(block);
  });
});
