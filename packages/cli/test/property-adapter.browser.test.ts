/** @module-tag exhaustive */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { executablePath, useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, runInOwnProcess, startCommand } from '@synod/test-support/command/synod';
import { afterEach, expect, it, vi } from 'vitest';

const open = useBrowser();
const example = (file: string) => fileURLToPath(new URL(`../../examples/systems/tickets/${file}`, import.meta.url));
const property = (adapter: string, ...args: string[]) =>
  runInOwnProcess('property', example('model.ts'), '--adapter', adapter, '--seed', '1', ...args);

afterEach(() => vi.unstubAllEnvs());

it.skipIf(!executablePath)(
  'finds a bug in a page, and saves the shortest run for replay and the inspector',
  async (context) => {
    const file = join(await emptyDirectory(), 'failure.json');
    vi.stubEnv('CHROMIUM', executablePath);
    vi.stubEnv('BUG', 'quantity-boundary');
    const found = await property(example('page-adapter.ts'), '--save', file);
    expect(found.out, found.err).toContain(
      'The system differs from its model after 1 step: context.quantity: expected 8, received 0',
    );
    expect(found.code).toBe(1);
    expect((await runInOwnProcess('replay', file)).code).toBe(1);

    vi.stubEnv('BUG', undefined);
    expect(await runInOwnProcess('replay', file)).toMatchObject({
      code: 0,
      out: expect.stringContaining('does not repeat'),
    });
    expect((await property(example('page-adapter.ts'), '--runs', '2', '--no-save')).code).toBe(0);

    const [url] = await startCommand(['replay', file, '--inspect']).saw(/http:\S+/);
    const { page, complaints } = await open(context, url);
    await page.getByText('expected 8, received 0').first().waitFor();
    await page.locator('.pane.middle svg').getByText('basket').first().waitFor();
    expect(complaints).toEqual([]);
  },
);

it.each([
  ['export default {};', 'ADAPTER_INCOMPLETE'],
  ['export const adapter = () => ({});', 'EXPORT_NOT_FOUND'],
  ["export default () => { throw new Error('no database'); };", 'could not start the system: no database'],
])('refuses the adapter %s with status 2', async (source, cause) => {
  const file = join(await emptyDirectory(), 'adapter.mjs');
  await writeFile(file, source);
  expect(await property(file)).toMatchObject({ code: 2, err: expect.stringContaining(cause) });
});
