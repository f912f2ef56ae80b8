import { useEffect, useState } from 'preact/hooks';
import type { EntityAnswer } from '../../../src/model/system/entities.ts';
import {
  ENTITY_HISTORY_PAGE,
  type EntityRecord,
  type EntityRow,
  type StoredEntity,
} from '../../../src/model/system/one-entity.ts';
import { askEntities } from '../../state/entities.ts';

/** The place from which an entity's steps are read. */
export interface StepSource {
  readonly name: string;
  readonly id: string;
  /** The owner, if the steps come from its trace instead of the store. */
  readonly liveOn: string | undefined;
}

type Page = EntityAnswer<'history'>;

interface History extends Page {
  readonly error?: string | undefined;
  /** The most rows to keep. Each older page raises it. */
  readonly limit: number;
  /** Identifies the state of the entity for which the newest page was read. */
  readonly stamp?: unknown;
  readonly isReading?: boolean;
}

/** Keeps the known rows that lead up to the newest page. */
function withNewest(known: History, { rows, hasOlder }: Page): Page {
  const start = rows[0]?.sequence ?? 0;
  const older = hasOlder ? known.rows.filter(({ sequence }) => sequence < start) : [];
  if (older.at(-1)?.sequence !== start - 1) return { rows, hasOlder };
  const all = [...older, ...rows];
  return { rows: all.slice(-known.limit), hasOlder: known.hasOlder || all.length > known.limit };
}

/** Reads an entity's newest steps, and again when its row changes. Use a new component for another source. */
export function useHistory({ name, id, liveOn }: StepSource, entity: StoredEntity) {
  const [history, setHistory] = useState<History>({ rows: [], hasOlder: false, limit: 4 * ENTITY_HISTORY_PAGE });
  const update = (change: (known: History) => Partial<History>) =>
    setHistory((known) => ({ ...known, ...change(known) }));
  useEffect(() => {
    // A step that throws writes no row, so live steps are read at each poll.
    const stamp = liveOn === undefined ? entity.writes : entity;
    if (entity.writes === undefined || liveOn === '' || history.isReading || history.stamp === stamp) return;
    update(() => ({ isReading: true }));
    void askEntities(name, liveOn ? { kind: 'liveHistory', id } : { kind: 'history', id }, liveOn).then(
      ({ answer, error }) =>
        update((known) => ({ error, isReading: false, ...(answer && { stamp, ...withNewest(known, answer) }) })),
    );
  }, [entity]);
  const loadOlder = async (): Promise<void> => {
    const before = history.rows[0]?.sequence;
    const { answer, error } = await askEntities(name, { kind: 'history', id, before });
    update(({ rows, limit }) =>
      answer && rows[0]?.sequence === before
        ? { ...answer, error, rows: [...answer.rows, ...rows], limit: limit + ENTITY_HISTORY_PAGE }
        : { error },
    );
  };
  return { ...history, loadOlder };
}

interface LoadedRecord {
  readonly key?: string;
  readonly answer?: EntityRecord | null;
  readonly error?: string | undefined;
}

const RETRY_MS = 2_000;

/** Reads the details of a row. */
export function useRecord({ name, id, liveOn }: StepSource, row: EntityRow | undefined): LoadedRecord {
  const [loaded, setLoaded] = useState<LoadedRecord>({});
  // The record of an undone step is replaced under the same number.
  const key = JSON.stringify(row && [row.sequence, row.at, row.kind]);
  useEffect(() => {
    let isCurrent = true;
    const load = async (): Promise<void> => {
      if (!row || !isCurrent) return;
      const outcome = await askEntities(
        name,
        { kind: liveOn ? 'liveRecord' : 'record', id, sequence: row.sequence },
        liveOn,
      );
      if (isCurrent) setLoaded({ key, ...outcome });
      if (outcome.error !== undefined) setTimeout(load, RETRY_MS);
    };
    void load();
    return () => {
      isCurrent = false;
    };
  }, [key]);
  return loaded.key === key ? loaded : {};
}
