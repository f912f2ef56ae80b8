import { describe, expect, it } from 'vitest';
import { GroupCommit } from '../../src/storage/group-commit.ts';
import type { DataFileHandle } from '../../src/storage/lmdb-open.ts';
import { LoggedFile } from '../../src/storage/logged-file.ts';
import { encodeRecord } from '../../src/storage/records.ts';
import { codeOf } from './support.ts';

const tree = { treeBranchPageCount: 0, treeLeafPageCount: 0, overflowPages: 0 };

/** Creates a `GroupCommit` on a fake database, whose batches fail with `error` if it is given. */
function onDatabase(error?: unknown) {
  const batches: number[] = [];
  const database = {
    getStats: () => ({ lastPageNumber: 1, lastTxnId: 0, root: tree, free: tree }),
    put: () => {},
    batch: (fill: () => void) => {
      fill();
      batches.push(batches.length);
      return error === undefined ? Promise.resolve(true) : Promise.reject(error);
    },
  };
  const file = {
    path: 'data.mdb',
    database,
    check: { deferred: { start: () => {}, checkAt: () => {} } },
    reserve: { size: 0, ensure: async () => {}, approach: async () => {} },
    witness: { note: () => {} },
    identity: { incarnation: 1 },
    log: { takes: () => false },
    redo: { number: 0, operations: [] },
  } as unknown as DataFileHandle;
  const lost: string[] = [];
  const logged = new LoggedFile(file, () => {});
  const commit = new GroupCommit(logged, (actors) => void lost.push(...actors));
  const write = (actor: string) =>
    new Promise<void>((resolve, reject) => {
      const next = () => [{ key: Buffer.from('k'), record: encodeRecord('v') }];
      commit.add({ actor, next, shared: true, bytes: 1, resolve, reject });
    });
  return { commit, logged, write, lost, batches };
}

/** Builds an error like those of lmdb-js, whose cause is a promise. */
function rejected(code: number) {
  const commitError = Promise.reject(Object.assign(new Error('reason'), { code }));
  commitError.catch(() => {});
  return Object.assign(new Error('Commit failed'), { commitError });
}

describe('a commit that fails', () => {
  it.each([
    ['STORAGE_FULL', rejected(28)],
    ['STORAGE_FAILED', rejected(5)],
    ['STORAGE_FAILED', new Error('anything')],
  ])('rejects its writes and all queued ones with %s, and marks the file as failed', async (code, error) => {
    const { commit, logged, write, lost } = onDatabase(error);
    const first = codeOf(write('a'));
    await new Promise(setImmediate);
    const second = codeOf(write('b'));
    expect([await first, await second]).toEqual([code, code]);
    expect(lost).toEqual(expect.arrayContaining(['a', 'b']));
    expect(logged.failure).toMatchObject({ code });
    await commit.idle();
  });

  it('with an I/O error reports definite: false', async () => {
    const { logged, write } = onDatabase(rejected(5));
    await write('a').catch(() => {});
    expect(logged.failure).toMatchObject({ definite: false });
  });
});

describe('a commit', () => {
  it('completes its writes before idle() resolves', async () => {
    const { commit, logged, write, batches } = onDatabase();
    let done = false;
    void write('a').then(() => {
      done = true;
    });
    await commit.idle();
    expect([done, batches.length, logged.commits]).toEqual([true, 1, 1]);
  });
});
