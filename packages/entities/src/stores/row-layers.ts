// The replicated store keeps recent changes in numbered layers in memory, over a table on disk that has all older layers.

import type { TableChange, TableReader } from '@synod/runtime';
import { changePages, readPages, type SortedPages, sortableKey } from '@synod/runtime/hosting';

/** The numbers of a state's oldest layer and of its open one. The state needs a table that has between `first` and `open` layers. */
export interface LayerRange {
  readonly first: number;
  readonly open: number;
}

export interface RowLayers extends LayerRange {
  /** The layers from `first` to `open`. Only the open one changes. A layer has the same content on all nodes. */
  readonly layers: readonly SortedPages[];
  /** The bytes that were written or freed in the open layer. */
  readonly filled: number;
}

export const NO_LAYERS: RowLayers = { first: 0, open: 0, layers: [[]], filled: 0 };

/** Marks a deleted key. No row or index key has a value of one byte. */
const DELETED = new Uint8Array(1);
const unlessDeleted = (value: Uint8Array | undefined) => (value?.length === DELETED.length ? undefined : value);

/** Adds changes to the open layer, and opens the next one after `layerBytes`. */
export function changeLayers(
  { first, open, layers, filled: before }: RowLayers,
  { changes, growth }: { readonly changes: readonly TableChange[]; readonly growth: number },
  layerBytes: number,
): RowLayers {
  const marked = changes.map(([key, value]) => [key, value ?? DELETED] as const);
  const changed = layers.with(-1, changePages(layers.at(-1) as SortedPages, marked));
  // Freed bytes count too, so that deletions reach the disk soon.
  const filled = marked.reduce((sum, [key, value]) => sum + key.length + value.length, before + Math.max(0, -growth));
  return filled < layerBytes
    ? { first, open, layers: changed, filled }
    : { first, open: open + 1, layers: [...changed, []], filled: 0 };
}

export const dropLayersBefore = (rows: RowLayers, first: number): RowLayers =>
  first === rows.first ? rows : { ...rows, first, layers: rows.layers.slice(first - rows.first) };

export function changesOfLayer({ first, layers }: RowLayers, number: number): TableChange[] {
  const layer = readPages(layers[number - first] as SortedPages);
  return layer.keys('', '', Number.POSITIVE_INFINITY).map((key) => [key, unlessDeleted(layer.get(key))]);
}

/** Reads the layers and the table below them as one sorted map. */
export function readLayers({ layers }: RowLayers, table: TableReader): TableReader {
  const newestFirst = layers.map(readPages).reverse();
  const inLayers = (key: string): Uint8Array | undefined => {
    for (const layer of newestFirst) {
      const value = layer.get(key);
      if (value) return value;
    }
    return undefined;
  };
  return {
    get: (key) => unlessDeleted(inLayers(key) ?? table.get(key)),
    keys(prefix, from, limit) {
      const found: string[] = [];
      for (let next = from; ; ) {
        const all = [...newestFirst, table].flatMap((source) => source.keys(prefix, next, limit));
        const keys = new Map(all.map((key) => [sortableKey(key), key]));
        // Beyond the first `limit` keys, a source may have keys that were not read.
        for (const sortable of [...keys.keys()].sort().slice(0, limit)) {
          const key = keys.get(sortable) as string;
          if (inLayers(key)?.length !== DELETED.length && found.push(key) === limit) return found;
          next = `${key}\x01`;
        }
        if (keys.size < limit) return found;
      }
    },
  };
}
