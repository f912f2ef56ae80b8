import type { Adapter } from '@synod/testgen/play';
import type { Database } from '../../systems/booking/database.ts';
import { call } from '../../systems/booking/http.ts';
import { type LocalServer, serve } from '../../systems/serve.ts';
import type { BoxOfficeEvent } from './model.ts';
import { type Bug, createBoxOffice, TABLES } from './service.ts';

export function createAdapter(database: Database, bug?: Bug): Adapter {
  return () => {
    let server: LocalServer | undefined;
    const send = ({ type, ...body }: BoxOfficeEvent) => call('POST', `${server?.url}/${type.toLowerCase()}`, body);
    return {
      async start() {
        await database.createSchema(TABLES);
        server = await serve(createBoxOffice(database, bug));
      },
      send,
      expectedResult({ event, accepted, before }) {
        const { credit, bookings, nextId } = before.context;
        if (event.type === 'LIST') return { status: 200, credit, bookings };
        if (!accepted) return { status: 409 };
        return event.type === 'BOOK' ? { status: 201, id: nextId } : { status: 200 };
      },
      idFields: ['id'],
      async observe() {
        const { credit, bookings } = await send({ type: 'LIST' });
        return { context: { credit, bookings } };
      },
      async stop() {
        await server?.close();
        await database.dropSchema();
      },
    };
  };
}
