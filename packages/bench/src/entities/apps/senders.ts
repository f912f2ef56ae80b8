// Apps that send an event in their own transaction. They do not wait for its step.

import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { sqlSender } from '@synod/entities';
import pg from 'pg';
import { createActor } from 'xstate';
import { type App, service, ship } from './app.ts';
import { counterMachine, createCounters, openCounters, withIdleCounter } from './counters.ts';

/** The pause after a poll that has found nothing, in milliseconds. */
const POLL_MS = 100;

const TAKE = `WITH taken AS (
    DELETE FROM events WHERE seq = ANY (ARRAY(SELECT seq FROM events ORDER BY seq LIMIT 100 FOR UPDATE SKIP LOCKED))
    RETURNING *)
  SELECT id, event FROM taken ORDER BY seq`;
const LOAD = 'SELECT id, snapshot FROM counters WHERE id = ANY ($1) ORDER BY id FOR UPDATE';
const SAVE = `INSERT INTO counters SELECT * FROM jsonb_each($1)
  ON CONFLICT (id) DO UPDATE SET snapshot = excluded.snapshot`;

type Send = (client: pg.PoolClient, counter: string, event: { type: 'SHIP'; id: string }) => Promise<unknown>;

let waiting = 0;

function noteTaken(count: number): void {
  waiting -= count;
  if (waiting === 0) service.emit('drained');
}

function sending(connectionString: string, send: Send): Pick<App, 'order' | 'drain'> {
  const pool = new pg.Pool({ connectionString });
  return {
    async order(id) {
      waiting++;
      const client = await pool.connect();
      await client.query('BEGIN');
      await ship(client, id);
      await withIdleCounter((counter) => send(client, counter, { type: 'SHIP', id }));
      await client.query('COMMIT');
      client.release();
    },
    drain: async () => waiting > 0 && once(service, 'drained'),
  };
}

export async function startSqlSender(url: string): Promise<App> {
  const { finished } = await openCounters(url, counterMachine.provide({ actions: { stored: () => noteTaken(1) } }));
  const sender = sqlSender({ name: 'counter', machine: counterMachine, version: 1 });
  return { ...sending(url, (client, counter, event) => sender.send(client, counter, event)), finished };
}

/** Applies a batch in one transaction, and returns its size. */
async function applyBatch(client: pg.PoolClient): Promise<number> {
  await client.query('BEGIN');
  const { rows } = await client.query({ name: 'take', text: TAKE });
  if (rows.length > 0) {
    const stored = await client.query({ name: 'load', text: LOAD, values: [rows.map(({ id }) => id)] });
    const actors = new Map(
      stored.rows.map(({ id, snapshot }) => [id, createActor(counterMachine, { snapshot }).start()]),
    );
    for (const { id, event } of rows) actors.get(id)?.send(event);
    const snapshots = Object.fromEntries([...actors].map(([id, actor]) => [id, actor.getPersistedSnapshot()]));
    await client.query({ name: 'save', text: SAVE, values: [snapshots] });
  }
  await client.query('COMMIT');
  return rows.length;
}

/** The hand-written peer: a table of events, and a worker that polls it. */
export async function startOutbox(url: string): Promise<App> {
  const { pool, finished } = await createCounters(url);
  void pool.connect().then(async (client) => {
    for (;;) {
      const count = await applyBatch(client);
      if (count > 0) noteTaken(count);
      else await setTimeout(POLL_MS);
    }
  });
  const send: Send = (client, ...values) => client.query('INSERT INTO events (id, event) VALUES ($1, $2)', values);
  return { ...sending(url, send), finished };
}
