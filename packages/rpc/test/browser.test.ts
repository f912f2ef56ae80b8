/** @module-tag slow */

import { fileURLToPath } from 'node:url';
import { useBrowser } from '@synod/test-support/browser';
import { bundleForBrowser, serveBundle } from '@synod/test-support/bundle';
import { expect, it } from 'vitest';
import type { Client } from '../src/index.ts';
import type { procedures } from './bank.mjs';
import { newCounters, serveBank, TOKEN } from './support.ts';

/** The globals that `page/main.mjs` defines. */
declare const connectBank: (url: string | undefined, token: string) => Promise<Client<typeof procedures>>;

const open = useBrowser();

it('a page calls a server, follows a stream, and gets coded errors', { tags: 'exhaustive' }, async (context) => {
  const { code, warnings } = await bundleForBrowser(fileURLToPath(new URL('page/main.mjs', import.meta.url)));
  expect(warnings).toEqual([]);
  const origin = await serveBundle(code);
  const { url } = await serveBank(newCounters(), { port: 0, allowedOrigins: [origin] });
  const { page, complaints } = await open(context, origin);
  const seen = await page.evaluate(
    async ([url, token]) => {
      const { call, close } = await connectBank(url, token);
      const items: number[] = [];
      await call.count(100).forEach((item) => void items.push(item));
      const bytes = [...((await call.echo(Uint8Array.of(1, 2))) as Uint8Array)];
      const failed = [call.hold(undefined, { timeoutMs: 5 }), connectBank(url, 'another token')];
      const codes = await Promise.all(failed.map((each) => each.catch(({ code }) => code)));
      await close();
      return { items, bytes, codes };
    },
    [url, TOKEN] as const,
  );
  expect(seen).toEqual({ items: [...Array(100).keys()], bytes: [1, 2], codes: ['DEADLINE_EXCEEDED', 'TOKEN_REFUSED'] });
  expect(complaints).toEqual([]);
});
