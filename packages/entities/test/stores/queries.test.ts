/** @module-tag slow */
/** @module-tag core */

import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { describe, onTestFinished } from 'vitest';
import type { EntityTable } from '../../src/contract/store.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import { testQueryContract } from './query-contract.ts';
import { onDisk, openOrders, startStoreSystem } from './support.ts';

// postgres.test.ts runs the same comparison on PostgreSQL.

describe('the local store', () => {
  testQueryContract(async () => {
    const table = await openOrders(localStore(), await startStoreSystem(onDisk()));
    return async () => [table, table];
  });
});

describe('a store without search and groups', () => {
  testQueryContract(async () => {
    const table = await openOrders(localStore());
    return async () => [table, { list: (query) => table.list(query) } as EntityTable];
  });
});

describe('the replicated store', { tags: ['exhaustive'] }, () => {
  testQueryContract(async () => {
    const nodes = new MemoryNodes({ serialise: true });
    onTestFinished(() => nodes.shutdown());
    const open = async (node: string, peer: string) =>
      openOrders(replicatedStore({ peers: [peer] }), await nodes.start(node, {}));
    return () => Promise.all([open('a', 'b'), open('b', 'a')]);
  });
});
