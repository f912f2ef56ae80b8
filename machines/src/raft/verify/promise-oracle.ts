import type { Address, Oracle } from '@synod/protocol';
import type { RaftContext } from '../context.ts';
import type { LeaseGranted } from '../messages.ts';

/** A promise is known to be durable once a grant of it has arrived. */
type Promised = { readonly ms: number; isDurable?: true };

const keyOf = (from: unknown, { term, round }: LeaseGranted): string => `${from} ${term} ${round}`;

/** Holds only in runs in which no disk is replaced or restored. */
export const promisesSurviveRestarts: Oracle = {
  name: 'Promises Survive Restarts',
  about: 'A server that restarts is still bound by the lease that it has granted.',
  source: 'dissertation §6.4.1',
  observe: () => {
    const promises = new Map<Address, Promised>();
    /** The promise under which each grant was first sent. */
    const grants = new Map<string, Promised>();
    return ({ before, after, event, sent }) => {
      if (after.role !== 'server') return true;
      const granted = event?.type === 'LeaseGranted' && grants.get(keyOf(Object(event).from, event as LeaseGranted));
      if (granted) granted.isDurable = true;
      const { promisedMs } = after.context as RaftContext;
      const last = promises.get(after.actor);
      const current = before && last?.ms === promisedMs ? last : { ms: promisedMs };
      promises.set(after.actor, current);
      for (const { message } of sent) {
        const key = message.type === 'LeaseGranted' && keyOf(after.actor, message as LeaseGranted);
        if (key && !grants.has(key)) grants.set(key, current);
      }
      return before !== undefined || !last?.isDurable || promisedMs >= last.ms;
    };
  },
  evidence: ({ after }) => `${after.actor} has restarted with a shorter promise than it has made.`,
};
