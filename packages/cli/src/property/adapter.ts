import { createRequire } from 'node:module';
import { referenceOf } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { AnyAdapter } from '@synod/testgen/internal';
import { loadAdapter } from '@synod/testgen/load';

/** The parts of Playwright that are used here. The user's project has the package. */
interface Browser {
  newContext(): Promise<{ newPage(): Promise<unknown>; readonly request: unknown; close(): Promise<void> }>;
  close(): Promise<void>;
}

const PLAYWRIGHT_PACKAGES = ['@playwright/test', 'playwright', 'playwright-core'];

/**
 * Loads an adapter for the duration of `work`.
 * An adapter that has a parameter gets a new page of Playwright for each run.
 */
export async function withAdapter<T>(reference: string, work: (adapter: AnyAdapter) => Promise<T>): Promise<T> {
  const adapter = await loadAdapter(reference);
  if (adapter.length === 0) return work(adapter);
  const browser = await launchChromium(referenceOf(reference).file);
  let context: Awaited<ReturnType<Browser['newContext']>> | undefined;
  try {
    return await work(async () => {
      await context?.close();
      context = await browser.newContext();
      return adapter({ page: await context.newPage(), context, request: context.request });
    });
  } finally {
    await browser.close();
  }
}

async function launchChromium(adapterFile: string): Promise<Browser> {
  const require = createRequire(adapterFile);
  let cause: unknown;
  for (const name of PLAYWRIGHT_PACKAGES) {
    try {
      return await require(name).chromium.launch({ executablePath: process.env.CHROMIUM, handleSIGINT: false });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') cause ??= error;
    }
  }
  const problem = cause
    ? `Chromium did not start: ${describeError(cause)}`
    : 'Playwright is not installed; install @playwright/test, or remove the parameter';
  throw new SynodError('ADAPTER_FAILED', `The adapter has a parameter for Playwright's fixtures, but ${problem}.`, {
    cause,
  });
}
