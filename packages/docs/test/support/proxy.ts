import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { startNginxWith } from '@synod/test-support/nginx';
import { expect, type TestContext } from 'vitest';
import { read } from '../../src/pages.ts';

/** The text of the block of the page "Deploy" that includes `sign`. */
export function deployBlock(sign: string): string {
  const blocks = fencedBlocksOf(read('packages/docs/book/deploy.md')).filter(({ text }) => text.includes(sign));
  expect(blocks, `the blocks with "${sign}"`).toHaveLength(1);
  return blocks[0]?.text ?? '';
}

/** Starts nginx with the configuration in the book. Only the addresses differ, and it gets a log. */
export async function startProxy(context: TestContext, addresses: readonly string[]) {
  const log = join(await emptyDirectory(), 'access.log');
  const upstream = deployBlock('upstream app').replace(/server \S+:3001(.*)\n +server \S+:3002\1/g, (_, options) =>
    addresses.map((address) => `server ${address}${options}`).join('\n'),
  );
  const authority = await startNginxWith(
    context,
    (own) => `log_format tries '$request_method $upstream_status';
      ${upstream.replace(/listen \S+;/, `listen ${own}; access_log ${log} tries;`)}`,
  );
  return {
    url: `http://${authority}`,
    /** One line for each request, such as `POST 503, 200`. */
    tries: () => readFileSync(log, 'utf8'),
  };
}
