/** @module-tag slow */

import { readFile } from 'node:fs/promises';
import { format } from 'node:util';
import { createHttpCluster, until } from '@synod/test-support/kv/http-cluster';
import { expect, it, onTestFinished } from 'vitest';
import { createKvClient } from '../../src/client/client.ts';

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

it.each([1, 4])(
  'the examples of book/kv.md print what they say, with %i shards',
  { tags: 'exhaustive' },
  async (shards) => {
    const manual = await readFile(new URL('../../../docs/book/kv.md', import.meta.url), 'utf8');
    const code = Array.from(manual.matchAll(/```ts\n(.*?)```/gs), ([, example]) => example).join('');
    const said = Array.from(code.matchAll(/console\.log.*; \/\/ (.*)/g), ([, text]) => text);
    const http = await createHttpCluster({ shards });
    onTestFinished(() => http.stop());
    const printed: string[] = [];
    const create = () => createKvClient({ endpoints: http.urls, timeoutMs: 60_000 });
    const log = (...values: unknown[]) => printed.push(format(...values));
    await new AsyncFunction('createKvClient', 'console', code.replace(/^import .*/, ''))(create, { log });
    await until(() => printed.length >= said.length);
    // The watch and the read after it print in any order.
    expect([said.length, printed.sort()]).toEqual([9, said.sort()]);
  },
);
