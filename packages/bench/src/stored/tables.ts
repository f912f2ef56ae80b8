import type pg from 'pg';

/** The rows of orders. Both apps use the same statements. */
export interface Table {
  insert(id: string, snapshot: unknown): Promise<void>;
  load(id: string): Promise<{ snapshot: unknown; revision: number }>;
  save(id: string, snapshot: unknown, wakeAt: number | null, revision: number): Promise<boolean>;
}

export async function postgresTable(pool: pg.Pool, name: string): Promise<Table> {
  await pool.query(`CREATE TABLE ${name} (id text PRIMARY KEY, revision integer, snapshot jsonb, wake_at bigint)`);
  const prepared =
    (purpose: string, text: string) =>
    (...values: unknown[]) =>
      pool.query({ name: `${purpose} ${name}`, text, values });
  const insert = prepared('insert', `INSERT INTO ${name} VALUES ($1, 1, $2)`);
  const load = prepared('load', `SELECT revision, snapshot FROM ${name} WHERE id = $1`);
  const save = prepared(
    'save',
    `UPDATE ${name} SET revision = revision + 1, snapshot = $2, wake_at = $3 WHERE id = $1 AND revision = $4`,
  );
  return {
    insert: async (id, snapshot) => void (await insert(id, snapshot)),
    load: async (id) => (await load(id)).rows[0],
    save: async (id, snapshot, wakeAt, revision) => (await save(id, snapshot, wakeAt, revision)).rowCount === 1,
  };
}

/** It keeps JSON text, because every database makes the app write and parse some format. */
export function memoryTable(): Table {
  const rows = new Map<string, { json: string; revision: number }>();
  return {
    insert: async (id, snapshot) => void rows.set(id, { json: JSON.stringify(snapshot), revision: 1 }),
    async load(id) {
      const { json, revision } = rows.get(id) as { json: string; revision: number };
      return { snapshot: JSON.parse(json), revision };
    },
    async save(id, snapshot, _wakeAt, revision) {
      if (rows.get(id)?.revision !== revision) return false;
      rows.set(id, { json: JSON.stringify(snapshot), revision: revision + 1 });
      return true;
    },
  };
}
