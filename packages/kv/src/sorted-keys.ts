// The keys in order, as a persistent B-tree whose branches know their sizes. Immutable has no sorted collection, and
// the store needs little: to add, to remove, to count a range without visiting it, and to be built from a snapshot in
// one pass.

const WIDTH = 32;

type Leaf = readonly string[];

interface Branch {
  readonly children: readonly SortedKeys[];
  /** The lower bound of each child but the first. All keys of earlier children are below it. */
  readonly bounds: readonly string[];
  readonly size: number;
}

export type SortedKeys = Leaf | Branch;

const isLeaf = (tree: SortedKeys): tree is Leaf => Array.isArray(tree);
const sizeOf = (tree: SortedKeys): number => (isLeaf(tree) ? tree.length : tree.size);
const total = (trees: readonly SortedKeys[]): number => trees.reduce((sum, tree) => sum + sizeOf(tree), 0);
const lowest = (tree: SortedKeys): string =>
  isLeaf(tree) ? (tree[0] as string) : lowest(tree.children[0] as SortedKeys);

const branchOf = (children: readonly SortedKeys[]): Branch => ({
  children,
  bounds: children.slice(1).map(lowest),
  size: total(children),
});

/** Counts the sorted `keys` that satisfy `isBefore`, by binary search. These keys must precede all others. */
function search(keys: Leaf, isBefore: (key: string) => boolean): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(keys[middle] as string)) low = middle + 1;
    else high = middle;
  }
  return low;
}

const chunks = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(items.length / WIDTH) }, (_, at) => items.slice(at * WIDTH, (at + 1) * WIDTH));

export function sortedKeys(keys: readonly string[]): SortedKeys {
  let level: SortedKeys[] = chunks(keys.toSorted());
  while (level.length > 1) level = chunks(level).map(branchOf);
  return level[0] ?? [];
}

/** Inserts a key. Returns two halves if the node overflows. */
function insert(tree: SortedKeys, key: string): readonly SortedKeys[] {
  const at = search(isLeaf(tree) ? tree : tree.bounds, (each) => each <= key);
  if (isLeaf(tree)) {
    const keys = tree.toSpliced(at, 0, key);
    return keys.length > WIDTH ? [keys.slice(0, WIDTH / 2), keys.slice(WIDTH / 2)] : [keys];
  }
  const parts = insert(tree.children[at] as SortedKeys, key);
  const children = tree.children.toSpliced(at, 1, ...parts);
  if (parts.length === 1) return [{ children, bounds: tree.bounds, size: tree.size + 1 }];
  if (children.length <= WIDTH) return [branchOf(children)];
  return [branchOf(children.slice(0, WIDTH / 2)), branchOf(children.slice(WIDTH / 2))];
}

/** Adds a key, which must not be in the tree yet. */
export function withKey(tree: SortedKeys, key: string): SortedKeys {
  const parts = insert(tree, key);
  return parts.length === 1 ? (parts[0] as SortedKeys) : branchOf(parts);
}

/**
 * Removes an existing key. Empty nodes are dropped, and nodes are never merged, so the depth is bounded by the tree's
 * peak size.
 */
export function withoutKey(tree: SortedKeys, key: string): SortedKeys {
  const at = search(isLeaf(tree) ? tree : tree.bounds, (each) => each <= key);
  if (isLeaf(tree)) return tree.toSpliced(at - 1, 1);
  const child = withoutKey(tree.children[at] as SortedKeys, key);
  if (sizeOf(child) > 0) return { children: tree.children.with(at, child), bounds: tree.bounds, size: tree.size - 1 };
  const children = tree.children.toSpliced(at, 1);
  return children.length > 1 ? branchOf(children) : (children[0] ?? []);
}

/** Counts the keys that satisfy `isBefore`. These keys must precede all others. */
export function keyRank(tree: SortedKeys, isBefore: (key: string) => boolean): number {
  if (isLeaf(tree)) return search(tree, isBefore);
  const at = search(tree.bounds, isBefore);
  return total(tree.children.slice(0, at)) + keyRank(tree.children[at] as SortedKeys, isBefore);
}

/** The keys from rank `start` to before rank `end`. */
export function sliceKeys(tree: SortedKeys, start: number, end: number): readonly string[] {
  if (end <= 0 || start >= Math.min(end, sizeOf(tree))) return [];
  if (isLeaf(tree)) return tree.slice(Math.max(0, start), end);
  let before = 0;
  return tree.children.flatMap((child) => {
    const keys = sliceKeys(child, start - before, end - before);
    before += sizeOf(child);
    return keys;
  });
}
