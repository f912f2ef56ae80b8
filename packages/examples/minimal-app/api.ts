import { type EntitiesOptions, entities } from 'synod/entities';
import { serveEntities } from 'synod/entities/http';
import * as v from 'valibot';
import { ticketMachine } from './ticket.ts';
import { versions } from './ticket.versions.ts';
import { userOf } from './users.ts';

export function openTickets(instance: Pick<EntitiesOptions, 'system' | 'store' | 'url'>) {
  return entities({
    ...instance,
    name: 'ticket',
    machine: ticketMachine,
    // After a change of the machine, `npx synod shape` updates these, and drafts a migration if one is needed.
    ...versions,
    // Spawned children leave the snapshot when they have finished. Use 'keep' if the machine looks them up.
    finishedChildren: 'drop',
  });
}

export function createApi(tickets: Awaited<ReturnType<typeof openTickets>>) {
  return serveEntities(tickets, {
    caller: userOf,
    create: { input: (_body, user) => ({ owner: user.id }) },
    events: { EDIT: v.object({ text: v.pipe(v.string(), v.maxLength(200)) }), CLOSE: true, REOPEN: true },
    // Only this value leaves the server. Other users get a 404, and cannot send events.
    view: ({ value, context }, user) => user.id === context.owner && { state: value, text: context.text },
  });
}
