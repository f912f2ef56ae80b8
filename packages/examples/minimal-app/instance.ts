import { createApi, openTickets } from './api.ts';
import { instance } from './setup.ts';

export const tickets = await openTickets(instance);
export const api = createApi(tickets);
