import { defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { checkCountSettings } from '../_shared/store/settings.ts';
import * as messages from './messages.ts';
import { ownershipStoreStory } from './story.ts';
import { emptyOwnershipTable, type OwnershipTable, updateOwnership } from './table.ts';

/** All fields are durable. */
export interface OwnershipStoreContext extends OwnershipTable {
  /** One entity for each shard. */
  readonly entities: readonly messages.AbstractEntity[];
}

export const ownershipStoreRules = rulesFor<{
  context: OwnershipStoreContext;
  event: Received<messages.UpdateMessage | messages.WorkloadRequest> | { readonly type: 'store.rewind' };
  input: HostInput<OwnershipStoreContext> & { readonly shards: number };
  message: messages.TableMessage | messages.StoredMessage;
  emitted: never;
}>();
const { types, guard, act } = ownershipStoreRules;

export const hasCurrentToken = ({ shards }: OwnershipTable, { shard, token }: messages.ShardGrant): boolean =>
  shards[shard]?.token === token;

function replyWithEntity(store: OwnershipStoreContext, { shard, token }: messages.ShardGrant) {
  const entity = store.entities[shard];
  const isFenced = !hasCurrentToken(store, { shard, token });
  return entity ? { reply: { type: 'Stored', shard, token, entity, isFenced } as const } : {};
}

const machine = setup({
  types,
  guards: {
    hasOldToken: guard('Commit', (store, commit) => !hasCurrentToken(store, commit)),
    isNextRevision: guard(
      'Commit',
      ({ entities }, { shard, entity }) => entities[shard]?.revision === entity.revision - 1,
    ),
  },
  actions: {
    applyUpdate: act('Update', (store, update) => ({ change: updateOwnership(store, update) })),
    sendTable: act('Update', ({ members, shards }, { member: { id, heartbeat } }) => ({
      reply: { type: 'Table', id, heartbeat, members, shards },
    })),
    write: act('Commit', ({ entities }, { shard, entity }) => ({ change: { entities: entities.with(shard, entity) } })),
    rewind: act(({ shards }) => ({ change: emptyOwnershipTable(shards.length) })),
    answer: act(['Load', 'Commit'], replyWithEntity),
    refuse: act('Commit', replyWithEntity),
  },
}).createMachine({
  id: 'ownershipStore',
  context: ({ input: { self, shards, recovered } }) => {
    checkCountSettings(self, { shards }, 65_536);
    const table = emptyOwnershipTable(shards);
    return { ...table, entities: table.shards.map(() => ({ revision: 0, steps: {} })), ...recovered };
  },
  initial: 'serving',
  states: {
    serving: {
      on: {
        Update: { actions: ['applyUpdate', 'sendTable'] },
        'store.rewind': { actions: 'rewind', description: 'A fault: the table returns to its first state' },
        Load: { actions: 'answer' },
        Commit: [
          { guard: 'hasOldToken', actions: 'refuse' },
          { guard: 'isNextRevision', actions: ['write', 'answer'] },
          { actions: 'answer' },
        ],
      },
    },
  },
});

/** A linearizable store as one actor. In production, a database has this role. */
export const ownershipStore = defineProtocol({
  name: 'ownership-store',
  channels: 'lossy',
  machine,
  messages: { Update: messages.update, Load: messages.load, Commit: messages.commit },
  durable: ['members', 'shards', 'entities'],
  view: {
    facts: { owners: '*shards.*.owner', tokens: '*shards.*.token' },
    badge: 'members {members}',
    story: ownershipStoreStory,
  },
});
