import type { RequestListener } from 'node:http';
import type { Database, Sql } from './database.ts';
import { type Reply, route } from './http.ts';

export const TABLES = `
  CREATE TABLE sale AS SELECT 'open' AS state;
  CREATE TABLE bookings (id text PRIMARY KEY DEFAULT gen_random_uuid(), seat text NOT NULL)`;

/** Sells the seats of one show. It lacks a lock on purpose, so it is correct only for one request at a time. */
export function createBookingService(database: Database): RequestListener {
  const whileOpen = (work: (sql: Sql) => Promise<Reply>) =>
    database.transaction(async (sql) => {
      const [sale] = await sql('SELECT state FROM sale');
      return sale?.state === 'open' ? work(sql) : { status: 409 };
    });

  return route({
    'POST /book': ({ seat }) =>
      whileOpen(async (sql) => {
        const [taken] = await sql('SELECT id FROM bookings WHERE seat = $1', seat);
        if (taken) return { status: 409 };
        const [booking] = await sql('INSERT INTO bookings (seat) VALUES ($1) RETURNING id', seat);
        return { status: 201, id: booking?.id };
      }),

    'POST /cancel': ({ id }) =>
      whileOpen(async (sql) => {
        const [booking] = await sql('DELETE FROM bookings WHERE id = $1 RETURNING id', id);
        return { status: booking ? 200 : 409 };
      }),

    'POST /close': async () => {
      const [sale] = await database.sql("UPDATE sale SET state = 'closed' WHERE state = 'open' RETURNING state");
      return { status: sale ? 200 : 409 };
    },

    'GET /sale': async () => {
      const [sale] = await database.sql(
        'SELECT state, ARRAY(SELECT to_json(bookings) FROM bookings ORDER BY seat) AS bookings FROM sale',
      );
      return { status: 200, ...sale };
    },
  });
}
