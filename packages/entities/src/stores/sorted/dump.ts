import type { StorageTable, System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import type { EntityRow, StorePart } from '../../contract/store.ts';
import { bytesOfRecord, recordAt } from './history.ts';
import { nextTurn, readPage } from './keys.ts';
import { loadRow } from './queries.ts';
import { takeSnapshot } from './storage-tables.ts';

const PAGE_KEYS = 512;

type Read = StorageTable['read'];

/** The entities of one name at the moment of a dump. */
export interface DumpedTable {
  readonly name: string;
  /** The name of their table in the storage. */
  readonly stored: string;
  /** Makes the reader of their rows from that of the stored table. */
  view(stored: TableReader): TableReader;
  head(reader: TableReader): { readonly shards: number; readonly version: number };
}

/** A dump does not read the indexes of states and times. */
const isDumped = (key: string) => key[0] !== 's' && key[0] !== 'w';

/** Takes the snapshot at once. The caller must start the result. */
export function dumpTables(system: System, tables: readonly DumpedTable[]): AsyncGenerator<StorePart> {
  const names = tables.map(({ stored }) => stored);
  const snapshot = takeSnapshot(system, names, isDumped);
  async function* parts(): AsyncGenerator<StorePart> {
    try {
      for (const { name, stored, view, head } of tables) {
        const read: Read = (query) =>
          nextTurn(system).then(() => snapshot.read(stored, (reader) => query(view(reader))));
        const { shards, version } = await read(head);
        yield { type: 'table', name, shards, version };
        const rowAt = (reader: TableReader, key: string) => loadRow(reader, key.slice(1), shards);
        for await (const rows of pagesOf(read, 'r', rowAt, bytesOfRow)) yield { type: 'rows', rows };
        for await (const records of pagesOf(read, 'h', recordAt, bytesOfRecord)) yield { type: 'history', records };
      }
    } finally {
      await snapshot.close();
    }
  }
  return parts();
}

const bytesOfRow = ({ data, ...columns }: EntityRow): number => data.length + JSON.stringify(columns).length;

async function* pagesOf<T>(
  read: Read,
  prefix: string,
  itemAt: (reader: TableReader, key: string) => T | undefined,
  bytesOf: (item: T) => number,
): AsyncGenerator<T[]> {
  const pageFrom = (from: string) =>
    read((reader) => readPage(reader.keys(prefix, from, PAGE_KEYS), (key) => itemAt(reader, key), bytesOf));
  for (let page = await pageFrom(prefix); page.next !== undefined; page = await pageFrom(page.next))
    if (page.items.length > 0) yield page.items;
}
