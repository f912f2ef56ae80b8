/** @module-tag exhaustive */

import { useBrowser } from '@synod/test-support/browser';
import { expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { ROOT } from '../src/paths.ts';
import { shell } from './support/shell.ts';

const open = useBrowser();

it("the README's command opens a machine whose race is marked, and its button plays the race", async (context) => {
  const readme = read('README.md');
  const [command = expect.unreachable('The command is missing')] = /^npm run synod -- inspect .*/m.exec(readme) ?? [];
  const [button = expect.unreachable('The button is missing')] = /(?<=\*)Play .*?(?=\*)/.exec(readme) ?? [];
  const running = shell(ROOT, command);
  expect(await running.shows(/http:\S+\n/), running.output).toBe(true);
  const { page, complaints } = await open(context, /http:\S+/.exec(running.output)?.[0] ?? '');

  expect(await page.locator('[data-finding=violation]').getAttribute('data-state')).toBe('account.signedIn');
  await page.getByRole('button', { name: button, exact: true }).click();
  await expect
    .poll(() => page.locator('.machine-run li').allTextContents())
    .toEqual([
      expect.stringContaining('SIGN_OUT'),
      expect.stringMatching(/loadUser resolves.*Violates “A signed-in user has tokens”/),
    ]);
  expect(complaints).toEqual([]);
});
