/** @module-tag exhaustive */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const open = useBrowser();
const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
const CHECKOUT = readFileSync(pathOf('fixtures/played/src/checkout.ts'), 'utf8');
const PATIENT = { timeout: 60_000 };

it('plays a machine, marks its findings, follows its saves, and copies tests that run', async (context) => {
  const folder = await emptyDirectory();
  mkdirSync(join(folder, 'node_modules'));
  for (const path of ['../node_modules/xstate', '../node_modules/@synod', '../../../node_modules/vitest'])
    symlinkSync(pathOf(path), join(folder, path.slice(path.indexOf('node_modules'))));
  const save = (name: string, text: string) => writeFileSync(join(folder, name), text);
  save('package.json', '{ "type": "module" }');
  save('checkout.ts', CHECKOUT);
  const [url] = await startCommand(['inspect', 'checkout.ts'], undefined, folder).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const shows = (selector: string, text: RegExp) =>
    expect.poll(async () => (await page.locator(selector).allTextContents()).join('\n'), PATIENT).toMatch(text);
  const transition = (text: string) => page.locator('.row[data-offer]', { hasText: text });
  const copyTest = async (note: RegExp) => {
    await page.locator('.machine-run .copy').click();
    await shows('.machine-headline', note);
    await shows('.machine-run .copy', /Copied/);
    return String(await page.evaluate('navigator.clipboard.readText()'));
  };

  await shows('.machine-headline', /checkout is in cart/);
  await transition('PAY').click();
  await shows('.machine-run li', /Refused: hasItems was false \(context.items.length is 0\)/);
  const payload = page.getByLabel('Value for ADD');
  await payload.fill('{"sku":');
  await payload.press('Enter');
  await shows('.machine-headline', /not valid JSON/);
  await payload.fill('{"sku": "<b>mug</b>"}');
  await payload.press('Enter');
  await shows('.machine-context', /items: \['<b>mug<\/b>'\]/);
  await transition('PAY').press('Enter');
  await transition('charge done').click();
  await shows('.machine-headline', /is in paid/);
  const passing = await copyTest(/checkout.run.test.ts. It compares/);

  await shows('.machine-check', /“A charged order is paid” is violated.*refunded was never reached/);
  expect(await page.locator('[data-finding=unreached]').getAttribute('data-state')).toBe('checkout.refunded');
  expect(await page.locator('#finding-1 a').getAttribute('href')).toMatch(/^vscode:.*checkout.ts:39:1$/);
  await page.locator('.finding-badge.violation').click();
  await shows('.machine-run li', /after 30 s.*paying → timedOut.*Violates/);
  const failing = await copyTest(/It fails while/);

  save('checkout.ts', CHECKOUT.replace('initial:', 'initial'));
  await shows('.machine-problem', /syntax error.*checkout.ts:23/);
  await shows('.machine-check header', /Outdated/);
  expect(await page.locator('.leaf.active').getAttribute('data-state')).toBe('checkout.timedOut');
  const fixed = CHECKOUT.replace("after: { 30000: 'timedOut' },", '').replaceAll('declined', 'denied');
  save('checkout.ts', fixed);
  await shows('.machine-headline', /Step 3, after 30 s, no longer fits/);
  await page.locator('[data-state="checkout.denied"]').waitFor();
  await shows('.machine-check', /No rule is violated/);
  expect(complaints).toEqual([]);

  // Each test runs against the first version, and against one in which its outcome must be the other.
  save('checkout.ts', CHECKOUT);
  save('fixed.ts', fixed);
  save('dearer.ts', CHECKOUT.replace('450', '451'));
  save('a.test.ts', passing);
  save('b.test.ts', passing.replace('./checkout', './dearer'));
  save('c.test.ts', failing);
  save('d.test.ts', failing.replaceAll('./checkout', './fixed'));
  const args = ['run', '--no-isolate', '--maxWorkers=1', '--reporter=json', '--outputFile=report.json'];
  await startCommand(args, undefined, folder, pathOf('../../../node_modules/vitest/vitest.mjs')).ended;
  const report: { testResults: { name: string; assertionResults: { status: string }[] }[] } = JSON.parse(
    readFileSync(join(folder, 'report.json'), 'utf8'),
  );
  const results = report.testResults.toSorted((a, b) => a.name.localeCompare(b.name));
  expect(results.map((file) => file.assertionResults[0]?.status)).toEqual(['passed', 'failed', 'failed', 'passed']);
});
