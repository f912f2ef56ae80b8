import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { Map as ImmutableMap } from 'immutable';
import type { OwnerFacts } from './facts.ts';
import { MAX_MERKLE_DEPTH } from './limits.ts';

// A hash tree over all that a replica holds (DeCandia et al., Dynamo, §4.7). The key space is the owners' names, each
// hashed to a path of hexadecimal digits. Each leaf holds that owner's epoch and version: with one writer they identify
// the content, so that hashing them is hashing all facts that the owner has.
//
// A hash is the first 48 bits of SHA-256, which a number holds exactly. Two different parts of equal hash are
// overlooked with a probability of 2⁻⁴⁸ in each comparison, and only until the next write below them: every write
// changes the hashes above it.

export type FactsByOwner = ImmutableMap<string, OwnerFacts>;

const DIGITS = 16;

/** The first `MAX_MERKLE_DEPTH` hexadecimal digits of a name's hash. */
export const merklePathOf = (owner: string): string =>
  bytesToHex(sha256(utf8ToBytes(owner)).subarray(0, MAX_MERKLE_DEPTH / 2));

function hashOf(text: string): number {
  const bytes = sha256(utf8ToBytes(text));
  let hash = 0;
  for (let index = 0; index < 6; index++) hash = hash * 256 + (bytes[index] as number);
  return hash;
}

/** A subtree: all owners whose paths share a prefix. It is split and hashed lazily. */
export class MerkleNode {
  /** Owners in the subtree, sorted. */
  readonly owners: readonly string[];
  readonly #lives: FactsByOwner;
  readonly #depth: number;
  #children: readonly MerkleNode[] | undefined;
  #hash: number | undefined;

  constructor(lives: FactsByOwner, owners: readonly string[], depth: number) {
    this.owners = owners;
    this.#lives = lives;
    this.#depth = depth;
  }

  /** The children by next digit; none in a leaf. */
  get children(): readonly MerkleNode[] {
    this.#children ??= this.owners.length < 2 || this.#depth === MAX_MERKLE_DEPTH ? [] : this.#divided();
    return this.#children;
  }

  /** The subtree's hash; 0 if it is empty. */
  get hash(): number {
    this.#hash ??= this.owners.length === 0 ? 0 : hashOf(this.#text());
    return this.#hash;
  }

  #divided(): readonly MerkleNode[] {
    const digits: string[][] = Array.from({ length: DIGITS }, () => []);
    for (const owner of this.owners)
      digits[Number.parseInt(merklePathOf(owner)[this.#depth] as string, DIGITS)]?.push(owner);
    return digits.map((owners) => new MerkleNode(this.#lives, owners, this.#depth + 1));
  }

  #text(): string {
    if (this.children.length > 0) return this.children.map(({ hash }) => hash).join();
    return this.owners
      .map((owner) => {
        const { epoch, version } = this.#lives.get(owner) as OwnerFacts;
        return `${owner} ${epoch} ${version}`;
      })
      .join('\n');
  }
}

const EMPTY = new MerkleNode(ImmutableMap(), [], 0);

/** Caches the tree for each immutable map of owners. */
const trees = new WeakMap<FactsByOwner, MerkleNode>();

/** Builds the hash tree. Owners without writes are left out. */
export function merkleTreeOf(lives: FactsByOwner): MerkleNode {
  const known = trees.get(lives);
  if (known) return known;
  const owners: string[] = [];
  for (const [owner, { version }] of lives) if (version > 0) owners.push(owner);
  const tree = new MerkleNode(lives, owners.sort(), 0);
  trees.set(lives, tree);
  return tree;
}

/** The subtree at a path. If the tree is not split that deep, returns the owners whose paths match. */
export function subtreeAt(tree: MerkleNode, path: string): MerkleNode {
  let part = tree;
  for (const digit of path) {
    if (part.children.length === 0)
      return part.owners.every((owner) => merklePathOf(owner).startsWith(path)) ? part : EMPTY;
    part = part.children[Number.parseInt(digit, DIGITS)] ?? EMPTY;
  }
  return part;
}
