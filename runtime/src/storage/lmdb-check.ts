import { closeSync, fstatSync, openSync } from 'node:fs';
import { DeferredLeaves } from './deferred-leaves.ts';
import {
  assertIntact,
  CorruptFileError,
  type LargeNode,
  type LmdbMeta,
  type LmdbTree,
  PAGE_SIZE,
  readLmdbPage,
  readMeta,
  readOverflowValue,
} from './lmdb-pages.ts';

/*
 * LMDB maps its file into memory without validating it, so a truncated or altered file could crash the process or hide
 * records. This module checks every reachable page with ordinary reads first: kinds, bounds, key order, counts, and
 * that no page is used twice or is both used and free. The caller checks the contents of the records.
 */

/** Called with each record. Records that are not deferred come in the order of their keys. */
export type OnRecord = (key: Buffer, value: Buffer) => void;

/** How many free pages may lie beyond the end of the file. LMDB writes a page only when it is used. */
const SLACK_PAGES = 1_024;
const MAX_DEPTH = 32;
const INTEGER_KEYS = 0x08;
const NO_SUBDIRECTORY = 0x4000;
/** The number of pages to read before yielding to the event loop. A node that checks its backup must go on serving. */
const TURN_PAGES = 50;

/** Pages to check at opening before checks of leaf pages are postponed. A small file is checked completely. */
const EAGER_PAGES = 1_000;

export interface DataFileCheck {
  /** The file's last transaction. */
  readonly transaction: number;
  readonly deferred: DeferredLeaves;
  /** Ends the check of the deferred leaves. Needed only after a check with `deferrable`. */
  close(): void;
}

/**
 * Checks `file`, reading each used page once. Leaves whose keys all begin with `deferrable` may be left for later.
 * @throws CorruptFileError, or the error of `onRecord`.
 */
export async function checkDataFile(file: string, onRecord: OnRecord, deferrable?: Buffer): Promise<DataFileCheck> {
  const fd = openSync(file, 'r');
  let staysOpen = false;
  try {
    const pages = Math.floor(fstatSync(fd).size / PAGE_SIZE);
    assertIntact(pages >= 2, 'it is cut off');
    const meta = currentMeta(fd, pages);
    const check = new Check(fd, pages, meta);
    const deferred = await check.main(onRecord, deferrable);
    await check.free();
    staysOpen = !deferred.isEmpty;
    const close = () => {
      deferred.stop();
      if (staysOpen) closeSync(fd);
    };
    return { transaction: meta.transaction, deferred, close };
  } finally {
    if (!staysOpen) closeSync(fd);
  }
}

/** Calls `read` for each of the last two transactions of `file`, in no particular order. */
function forBothMetas<T>(file: string, read: (meta: LmdbMeta, fd: number) => T): [T, T] {
  const fd = openSync(file, 'r');
  try {
    return [read(readMeta(fd, 0), fd), read(readMeta(fd, 1), fd)];
  } finally {
    closeSync(fd);
  }
}

/** The size of `file` without its preallocated end. @throws CorruptFileError if it is no LMDB file. */
export const usedBytesOf = (file: string): number =>
  Math.max(...forBothMetas(file, ({ lastPage }) => (lastPage + 1) * PAGE_SIZE));

/** Whether the last transaction of `file` changed the record with the lowest key. @throws CorruptFileError */
export function changedFirstRecord(file: string): boolean {
  const [one, other] = forBothMetas(file, ({ main, transaction }, fd) => {
    for (let page = main.root, depth = 1; page !== undefined && depth <= MAX_DEPTH; depth++) {
      const found = readLmdbPage(fd, page);
      assertIntact(found.transaction <= transaction, `page ${page} is from the future`);
      const [first] = found.nodes;
      if (first?.kind === 'leaf') return first.value;
      page = first?.kind === 'branch' ? first.child : undefined;
    }
    throw new CorruptFileError('it has no identity record');
  });
  return !one.equals(other);
}

interface Current extends LmdbMeta {
  /** Whether LMDB wrote the file in one go, as a compacted copy. Its pages then have the transaction 1. */
  readonly isCopy: boolean;
}

/**
 * Returns the meta page that LMDB will use. Transactions alternate between the two, so their numbers are consecutive.
 */
function currentMeta(fd: number, pages: number): Current {
  const even = readMeta(fd, 0);
  const odd = readMeta(fd, 1);
  const fresh = even.transaction === 0 && odd.transaction === 0;
  const isCopy = even.transaction === 0 && even.main.root === undefined && odd.transaction > 0;
  const meta = even.transaction >= odd.transaction ? even : odd;
  assertIntact(
    fresh || isCopy || Math.abs(even.transaction - odd.transaction) === 1,
    'its meta pages do not follow each other',
  );
  assertIntact(fresh || (meta.transaction % 2 === 0) === (meta === even), 'its meta pages are out of turn');
  assertIntact(meta.lastPage < pages + Math.max(SLACK_PAGES, pages), 'it is cut off');
  assertIntact(
    (meta.free.flags & ~NO_SUBDIRECTORY) === INTEGER_KEYS && meta.main.flags === 0,
    'its trees are of another kind',
  );
  return { ...meta, isCopy };
}

interface Counts {
  branchPages: number;
  leafPages: number;
  overflowPages: number;
  entries: number;
}

/** The check of one tree. */
interface Walk {
  readonly tree: LmdbTree;
  readonly compare: (a: Buffer, b: Buffer) => number;
  readonly onRecord: OnRecord;
  readonly counts: Counts;
  /** Whether to check only the headers of large values, to keep pauses short. Readers verify their checksums. */
  readonly skipsLargeValues?: boolean;
}

/** A bound of the keys of a page. Undefined: no bound. */
type Bound = Buffer | undefined;

const USED = 1;
const FREE = 2;

const hasPrefix = (key: Bound, prefix: Buffer): key is Buffer => prefix.every((byte, at) => key?.[at] === byte);

function checkCounts({ tree, counts }: Walk): void {
  for (const kind of ['branchPages', 'leafPages', 'overflowPages', 'entries'] as const)
    assertIntact(counts[kind] === tree[kind], `a tree has ${counts[kind]} ${kind} and should have ${tree[kind]}`);
}

class Check {
  readonly #fd: number;
  readonly #pages: number;
  readonly #meta: Current;
  /** `USED` or `FREE` for each page that is known so far. */
  readonly #used: Uint8Array;
  #read = 0;
  #nextTurn = TURN_PAGES;

  constructor(fd: number, pages: number, meta: Current) {
    this.#fd = fd;
    this.#pages = pages;
    this.#meta = meta;
    this.#used = new Uint8Array(pages);
  }

  /**
   * Checks the tree of records. Its root must be from the last transaction, because each transaction writes a record.
   */
  async main(onRecord: OnRecord, deferrable: Buffer | undefined): Promise<DeferredLeaves> {
    const { main, transaction, isCopy } = this.#meta;
    if (main.root !== undefined && main.root < this.#pages) {
      const newest = isCopy ? 1 : transaction;
      assertIntact(
        readLmdbPage(this.#fd, main.root).transaction === newest,
        'its root page is not from its last transaction',
      );
    }
    return this.#tree(main, Buffer.compare, onRecord, deferrable);
  }

  /**
   * Checks the tree of free pages. It maps each transaction to a list of pages and runs. A run is a negative length
   * followed by its first page.
   */
  async free(): Promise<void> {
    const lists: Buffer[] = [];
    await this.#tree(this.#meta.free, compareIntegers, (key, value) => {
      assertIntact(key.length === 8 && key.readBigUInt64LE() > 0n, 'a list of free pages has no transaction');
      assertIntact(key.readBigUInt64LE() <= BigInt(this.#meta.transaction), 'a list of free pages is from the future');
      lists.push(Buffer.from(value));
    });
    for (const list of lists) this.#freeList(list);
  }

  #freeList(list: Buffer): void {
    assertIntact(list.length >= 8 && list.length % 8 === 0, 'a list of free pages is cut off');
    const count = Number(list.readBigInt64LE());
    assertIntact(count >= 0 && (count + 1) * 8 <= list.length, 'a list of free pages is cut off');
    for (let index = 1; index <= count; index++) {
      let first = Number(list.readBigInt64LE(index * 8));
      if (first === 0) continue;
      let length = 1;
      if (first < 0) {
        length = -first;
        assertIntact(++index <= count, 'a list of free pages is cut off');
        first = Number(list.readBigInt64LE(index * 8));
      }
      assertIntact(first >= 2 && first + length - 1 <= this.#meta.lastPage, 'a free page does not exist');
      const end = Math.min(first + length, this.#pages);
      for (let page = first; page < end; page++) {
        assertIntact(this.#used[page] !== USED, `page ${page} is both free and in use`);
        this.#used[page] = FREE;
      }
    }
  }

  async #tree(tree: LmdbTree, compare: Walk['compare'], onRecord: OnRecord, deferrable?: Buffer) {
    const counts: Counts = { branchPages: 0, leafPages: 0, overflowPages: 0, entries: 0 };
    const walk: Walk = { tree, compare, onRecord, counts };
    const deferred = new DeferredLeaves({
      leaf: (page, low, high) => this.#page({ ...walk, skipsLargeValues: true }, page, tree.depth, low, high),
      finish: () => checkCounts(walk),
    });
    const visit = async (page: number, depth: number, low: Bound, high: Bound): Promise<void> => {
      assertIntact(depth <= Math.min(tree.depth, MAX_DEPTH), 'a tree is deeper than it says');
      if (this.#read >= this.#nextTurn) {
        this.#nextTurn = this.#read + TURN_PAGES;
        await new Promise((resolve) => setImmediate(resolve));
      }
      const nodes = this.#page(walk, page, depth, low, high);
      for (const [slot, node] of nodes.entries()) {
        if (node.kind !== 'branch') return;
        this.#use(node.child, 1);
        const from = slot === 0 ? low : node.key;
        const to = nodes[slot + 1]?.key ?? high;
        const mayWait = deferrable && depth + 1 === tree.depth && this.#read > EAGER_PAGES;
        if (mayWait && hasPrefix(from, deferrable) && hasPrefix(to, deferrable)) deferred.add(node.child, from, to);
        else await visit(node.child, depth + 1, from, to);
      }
    };
    if (tree.root !== undefined) {
      this.#use(tree.root, 1);
      await visit(tree.root, 1, undefined, undefined);
    } else assertIntact(tree.depth === 0, 'a tree has lost its root');
    if (deferred.isEmpty) checkCounts(walk);
    return deferred;
  }

  /** Checks one page, whose keys must lie in `[low, high)`, and passes its records on. */
  #page(walk: Walk, page: number, depth: number, low: Bound, high: Bound) {
    const { tree, compare, onRecord, counts } = walk;
    const { isLeaf, nodes, transaction } = readLmdbPage(this.#fd, page);
    this.#read++;
    assertIntact(transaction <= this.#meta.transaction, `page ${page} is from the future`);
    assertIntact(isLeaf === (depth === tree.depth), `page ${page} is at the wrong depth`);
    counts[isLeaf ? 'leafPages' : 'branchPages']++;
    const outOfOrder = `the keys of page ${page} are out of order`;
    let last: Bound;
    // LMDB ignores the first key of a branch page, which is often empty.
    for (const node of isLeaf ? nodes : nodes.slice(1)) {
      assertIntact(last ? compare(last, node.key) < 0 : !low || compare(low, node.key) <= 0, outOfOrder);
      last = node.key;
      if (node.kind === 'branch') continue;
      if (node.key.length === 0) throw new CorruptFileError(`page ${page} has a record without a key`);
      counts.entries++;
      if (node.kind === 'leaf') onRecord(node.key, node.value);
      else this.#largeValue(walk, node);
    }
    assertIntact(!last || !high || compare(last, high) < 0, outOfOrder);
    return nodes;
  }

  #largeValue({ counts, onRecord, skipsLargeValues }: Walk, node: LargeNode): void {
    this.#use(node.page, node.pages);
    counts.overflowPages += node.pages;
    this.#read += node.pages;
    if (skipsLargeValues) readOverflowValue(this.#fd, node, this.#meta, 1);
    else onRecord(node.key, readOverflowValue(this.#fd, node, this.#meta));
  }

  #use(first: number, count: number): void {
    if (!(first >= 2 && count > 0 && first + count <= Math.min(this.#pages, this.#meta.lastPage + 1)))
      throw new CorruptFileError(`page ${first} is cut off`);
    for (let page = first; page < first + count; page++) {
      const known = this.#used[page];
      if (known)
        throw new CorruptFileError(`page ${page} is ${known === USED ? 'used twice' : 'both free and in use'}`);
      this.#used[page] = USED;
    }
  }
}

function compareIntegers(a: Buffer, b: Buffer): number {
  if (a.length !== 8 || b.length !== 8) throw new CorruptFileError('a list of free pages has no transaction');
  const left = a.readBigUInt64LE();
  const right = b.readBigUInt64LE();
  return left < right ? -1 : left > right ? 1 : 0;
}
