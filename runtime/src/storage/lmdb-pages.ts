import { readSync } from 'node:fs';

/*
 * The parts of LMDB's file format that a check reads (data version 2, little-endian, 64 bits):
 * a page has a header of 24 bytes (number, transaction, flags, bounds of its free space), then two-byte offsets of its
 * nodes, then free space, then the nodes, packed to its end.
 * Pages 0 and 1 are the meta pages; of these the one with the higher transaction counts.
 */

export const PAGE_SIZE = 4096;
const HEADER = 24;
const NODE_HEADER = 8;
const OVERFLOW_POINTER = 24;
const MAGIC = 0xbeefc0de;
const DATA_VERSION_OF_LMDB = 2;
const BRANCH = 1;
const LEAF = 2;
const OVERFLOW = 4;
const META = 8;
const BIG_DATA = 1;
const META_BODY = HEADER;
const FREE_TREE = 24;
const MAIN_TREE = 72;
const LAST_PAGE = 120;
const TRANSACTION = 128;
const NO_PAGE = 2 ** 53;

/** Thrown when a data file or log is structurally invalid. */
export class CorruptFileError extends Error {
  override readonly name = 'CorruptFileError';
}

export function assertIntact(condition: boolean, reason: string): asserts condition {
  if (!condition) throw new CorruptFileError(reason);
}

/** A tree as a meta page describes it. */
export interface LmdbTree {
  readonly flags: number;
  readonly depth: number;
  readonly branchPages: number;
  readonly leafPages: number;
  readonly overflowPages: number;
  readonly entries: number;
  /** Undefined for an empty tree. */
  readonly root: number | undefined;
}

export interface LmdbMeta {
  readonly transaction: number;
  readonly lastPage: number;
  readonly free: LmdbTree;
  readonly main: LmdbTree;
}

export type LmdbNode =
  | { readonly kind: 'branch'; readonly key: Buffer; readonly child: number }
  | { readonly kind: 'leaf'; readonly key: Buffer; readonly value: Buffer }
  | {
      readonly kind: 'big';
      readonly key: Buffer;
      readonly size: number;
      readonly page: number;
      readonly pages: number;
    };

export type LargeNode = Extract<LmdbNode, { kind: 'big' }>;

export interface LmdbPage {
  readonly transaction: number;
  readonly isLeaf: boolean;
  readonly nodes: readonly LmdbNode[];
}

/** Reads a 64-bit number. Valid files have none above 2^53, except the marker for no page. */
function word(bytes: Buffer, offset: number): number {
  const high = bytes.readUInt32LE(offset + 4);
  if (high === 0xffffffff && bytes.readUInt32LE(offset) === 0xffffffff) return NO_PAGE;
  assertIntact(high < 2 ** 21, 'a number is out of range');
  return high * 2 ** 32 + bytes.readUInt32LE(offset);
}

/** Reads `pages` pages from `page` on. */
function bytesOfPages(fd: number, page: number, pages = 1): Buffer {
  const bytes = Buffer.allocUnsafe(pages * PAGE_SIZE);
  assertIntact(readSync(fd, bytes, 0, bytes.length, page * PAGE_SIZE) === bytes.length, `page ${page} is cut off`);
  return bytes;
}

export function readMeta(fd: number, page: number): LmdbMeta {
  const bytes = bytesOfPages(fd, page);
  const body = bytes.subarray(META_BODY);
  assertIntact(
    body.readUInt32LE(0) === MAGIC && body.readUInt32LE(4) === DATA_VERSION_OF_LMDB,
    'it is not a supported LMDB file',
  );
  assertIntact(word(bytes, 0) === page && bytes.readUInt16LE(18) === META, `page ${page} is not a meta page`);
  assertIntact(body.readUInt32LE(FREE_TREE) === PAGE_SIZE, 'the page size is wrong');
  return {
    transaction: word(body, TRANSACTION),
    lastPage: word(body, LAST_PAGE),
    free: readTree(body.subarray(FREE_TREE)),
    main: readTree(body.subarray(MAIN_TREE)),
  };
}

function readTree(bytes: Buffer): LmdbTree {
  const root = word(bytes, 40);
  return {
    flags: bytes.readUInt16LE(4),
    depth: bytes.readUInt16LE(6),
    branchPages: word(bytes, 8),
    leafPages: word(bytes, 16),
    overflowPages: word(bytes, 24),
    entries: word(bytes, 32),
    root: root === NO_PAGE ? undefined : root,
  };
}

/** Reads a branch or leaf page, and checks that its nodes stay within it and account for all used bytes. */
export function readLmdbPage(fd: number, number: number): LmdbPage {
  const bytes = bytesOfPages(fd, number);
  const flags = bytes.readUInt16LE(18);
  const lower = bytes.readUInt16LE(20);
  const upper = bytes.readUInt16LE(22);
  assertIntact(word(bytes, 0) === number, `page ${number} has the wrong page number`);
  assertIntact(flags === BRANCH || flags === LEAF, `page ${number} is of the wrong kind`);
  assertIntact(
    lower % 2 === 0 && lower > 0 && lower <= upper && upper <= PAGE_SIZE - HEADER,
    `page ${number} has wrong bounds`,
  );
  const nodes: LmdbNode[] = [];
  const outside = `page ${number} has a node outside of it`;
  let used = 0;
  for (let slot = HEADER; slot < HEADER + lower; slot += 2) {
    const start = bytes.readUInt16LE(slot) + HEADER;
    assertIntact(start >= HEADER + upper && start + NODE_HEADER <= PAGE_SIZE, outside);
    const [node, size] = readNode(bytes, start, flags === LEAF);
    assertIntact(start + size <= PAGE_SIZE, outside);
    used += size + (size % 2);
    nodes.push(node);
  }
  assertIntact(used === PAGE_SIZE - HEADER - upper, `page ${number} has overlapping nodes`);
  return { transaction: word(bytes, 8), isLeaf: flags === LEAF, nodes };
}

function readNode(bytes: Buffer, start: number, isLeaf: boolean): [LmdbNode, size: number] {
  const low = bytes.readUInt32LE(start);
  const flags = bytes.readUInt16LE(start + 4);
  const keySize = bytes.readUInt16LE(start + 6);
  const data = start + NODE_HEADER + keySize;
  const key = bytes.subarray(start + NODE_HEADER, data);
  if (!isLeaf) return [{ kind: 'branch', key, child: low + flags * 2 ** 32 }, NODE_HEADER + keySize];
  assertIntact(flags === 0 || flags === BIG_DATA, 'a record has unknown flags');
  if (flags === 0) {
    return [{ kind: 'leaf', key, value: bytes.subarray(data, data + low) }, NODE_HEADER + keySize + low];
  }
  assertIntact(data + OVERFLOW_POINTER <= PAGE_SIZE, 'a node lies outside of its page');
  const page = word(bytes, data);
  const pages = word(bytes, data + 16);
  return [{ kind: 'big', key, size: low, page, pages }, NODE_HEADER + keySize + OVERFLOW_POINTER];
}

/** Reads a value stored in overflow pages. With fewer `pages`, it checks their header and returns only the start. */
export function readOverflowValue(fd: number, node: LargeNode, { transaction }: LmdbMeta, pages = node.pages): Buffer {
  const bytes = bytesOfPages(fd, node.page, pages);
  assertIntact(
    word(bytes, 0) === node.page && bytes.readUInt16LE(18) === OVERFLOW && bytes.readUInt32LE(20) === node.pages,
    `page ${node.page} is of the wrong kind`,
  );
  // In a copy of a file in use, a later value of the same key may have taken the page. Its checksum is right.
  assertIntact(word(bytes, 8) <= transaction, `page ${node.page} is from the future`);
  assertIntact(HEADER + node.size <= node.pages * PAGE_SIZE, `page ${node.page} is too small for its record`);
  return bytes.subarray(HEADER, HEADER + node.size);
}
