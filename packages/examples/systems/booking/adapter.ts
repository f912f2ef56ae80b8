import type { Adapter } from '@synod/testgen/play';
import { type LocalServer, serve } from '../serve.ts';
import { Database } from './database.ts';
import { call } from './http.ts';
import type { BookingEvent } from './model.ts';
import { createBookingService, TABLES } from './service.ts';

if (!process.env.DATABASE_URL) throw new Error('Set DATABASE_URL to the URL of a PostgreSQL database.');

// All runs share the connections. A request that must first connect comes too late for a race.
const database = new Database(process.env.DATABASE_URL);

/** Drives the service over HTTP. Each run gets a new server and new tables. */
const adapter: Adapter = () => {
  let server: LocalServer | undefined;
  return {
    async start() {
      await database.createSchema(TABLES);
      server = await serve(createBookingService(database));
    },
    send: ({ type, ...body }: BookingEvent) => call('POST', `${server?.url}/${type.toLowerCase()}`, body),
    expectedResult({ event, accepted, before }) {
      if (!accepted) return { status: 409 };
      return event.type === 'BOOK' ? { status: 201, id: before.context.nextId } : { status: 200 };
    },
    idFields: ['id'],
    async observe() {
      const { state, bookings } = await call('GET', `${server?.url}/sale`);
      return { state: String(state), context: { bookings } };
    },
    async stop() {
      await server?.close();
      await database.dropSchema();
    },
  };
};

export default adapter;
