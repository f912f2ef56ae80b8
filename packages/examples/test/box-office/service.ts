// A service with row locks at the level READ COMMITTED. No bug shows with one client, and no pause widens a race.

import type { RequestListener } from 'node:http';
import type { Database, Sql } from '../../systems/booking/database.ts';
import { route } from '../../systems/booking/http.ts';

export const BUGS = [
  // BOOK checks that the seat is free, but does not lock it.
  'double-booking',
  // DEPOSIT reads the credit, and writes the sum.
  'lost-update',
  // BOOK counts the guest's seats before it locks the guest.
  'write-skew',
  // CANCEL refunds even if another request has deleted the booking.
  'double-refund',
  // MOVE frees the old seat outside its transaction. Only a concurrent LIST can tell.
  'torn-move',
  // TRANSFER locks the payer first, whatever the order of the names.
  'deadlock',
] as const;

export type Bug = (typeof BUGS)[number];

export const TABLES = `
  CREATE TABLE guests AS SELECT unnest(ARRAY['ann', 'bob']) AS name, 0 AS credit;
  CREATE TABLE seats AS SELECT unnest(ARRAY['A', 'B', 'C', 'D']) AS name;
  CREATE TABLE bookings (id text PRIMARY KEY DEFAULT gen_random_uuid(), guest text NOT NULL, seat text)`;

const PRICE = 10;
const QUOTA = 2;
const DONE = { status: 200 };
const REFUSED = { status: 409 };

// A request locks guests in the order of their names, and then one seat.
const lockGuest = (sql: Sql, name: unknown) => sql('SELECT FROM guests WHERE name = $1 FOR UPDATE', name);
const lockSeat = (sql: Sql, name: unknown) => sql('SELECT FROM seats WHERE name = $1 FOR UPDATE', name);

const creditOf = async (sql: Sql, name: unknown): Promise<number> =>
  (await sql('SELECT credit FROM guests WHERE name = $1', name))[0]?.credit;
const addCredit = (sql: Sql, name: unknown, amount: number) =>
  sql('UPDATE guests SET credit = credit + $2 WHERE name = $1', name, amount);
const isTaken = async (sql: Sql, seat: unknown) => (await sql('SELECT FROM bookings WHERE seat = $1', seat)).length > 0;

export const createBoxOffice = (database: Database, bug?: Bug): RequestListener =>
  route({
    'POST /deposit': ({ guest, amount }) =>
      database.transaction(async (sql) => {
        if (bug === 'lost-update') {
          const credit = await creditOf(sql, guest);
          await sql('UPDATE guests SET credit = $2 WHERE name = $1', guest, credit + Number(amount));
        } else await addCredit(sql, guest, Number(amount));
        return DONE;
      }),

    'POST /transfer': ({ from, to, amount }) =>
      database.transaction(async (sql) => {
        for (const guest of bug === 'deadlock' ? [from, to] : [from, to].sort()) await lockGuest(sql, guest);
        if (from === to || (await creditOf(sql, from)) < Number(amount)) return REFUSED;
        await addCredit(sql, from, -Number(amount));
        await addCredit(sql, to, Number(amount));
        return DONE;
      }),

    'POST /book': ({ guest, seat }) =>
      database.transaction(async (sql) => {
        if (bug !== 'write-skew') await lockGuest(sql, guest);
        if ((await sql('SELECT FROM bookings WHERE guest = $1', guest)).length >= QUOTA) return REFUSED;
        if (bug === 'write-skew') await lockGuest(sql, guest);
        if (bug !== 'double-booking') await lockSeat(sql, seat);
        if ((await creditOf(sql, guest)) < PRICE || (await isTaken(sql, seat))) return REFUSED;
        await addCredit(sql, guest, -PRICE);
        const [booking] = await sql('INSERT INTO bookings (guest, seat) VALUES ($1, $2) RETURNING id', guest, seat);
        return { status: 201, id: booking?.id };
      }),

    'POST /move': ({ id, seat }) =>
      database.transaction(async (sql) => {
        const [booking] = await sql('SELECT guest FROM bookings WHERE id = $1', id);
        if (!booking) return REFUSED;
        await lockGuest(sql, booking.guest);
        await lockSeat(sql, seat);
        if (await isTaken(sql, seat)) return REFUSED;
        if (bug === 'torn-move') await database.sql('UPDATE bookings SET seat = NULL WHERE id = $1', id);
        const [moved] = await sql('UPDATE bookings SET seat = $2 WHERE id = $1 RETURNING id', id, seat);
        return moved ? DONE : REFUSED;
      }),

    'POST /cancel': ({ id }) =>
      database.transaction(async (sql) => {
        const [booking] = await sql('SELECT guest FROM bookings WHERE id = $1', id);
        if (!booking) return REFUSED;
        await lockGuest(sql, booking.guest);
        const [deleted] = await sql('DELETE FROM bookings WHERE id = $1 RETURNING id', id);
        if (!deleted && bug !== 'double-refund') return REFUSED;
        await addCredit(sql, booking.guest, PRICE);
        return DONE;
      }),

    'POST /list': async () => {
      const [all] = await database.sql(`SELECT
        (SELECT json_object_agg(name, credit) FROM guests) AS credit,
        ARRAY(SELECT to_json(bookings) FROM bookings WHERE seat IS NOT NULL ORDER BY seat) AS bookings`);
      return { ...DONE, ...all };
    },
  });
