import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

interface Axe {
  run(options: object): Promise<{ readonly violations: readonly { id: string; nodes: readonly { html: string }[] }[] }>;
}

/** Expects no axe-core violations. Waits for animations first, because a fading colour fails the contrast check. */
export const expectAccessible = (page: Page, message = 'axe') =>
  expect.poll(() => objectionsTo(page), { message }).toEqual([]);

async function objectionsTo(page: Page): Promise<readonly string[]> {
  if (!(await page.evaluate(() => 'axe' in window)))
    await page.evaluate(await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'));
  // All rules run, but axe does not describe each element that passes.
  const { violations } = await page.evaluate(() =>
    (window as unknown as { axe: Axe }).axe.run({ resultTypes: ['violations'] }),
  );
  const found = violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 200)}`));
  // Lines of text in a drawing look separated, but the DOM has no whitespace between them.
  return found.filter((each) => !each.startsWith('label-content-name-mismatch: <g '));
}
