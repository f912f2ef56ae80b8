import { address, defineProtocol, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { assign, commit, type FromRowStore, load, type ModelRow, type ToRowStore } from '../messages.ts';
import { rowStoreStory } from './story.ts';

export const ROW_STORE = 'store@db';
export const NO_ROW: ModelRow = { revision: 0, entity: { revision: 0, steps: [], receipts: [] }, isMislabelled: false };

export interface RowStoreContext {
  readonly token: number;
  readonly row: ModelRow;
  /** How often the app's SQL has committed. */
  readonly sqlCommits: number;
  /** If set, the next call has no effect, and this outcome. */
  readonly failure: 'refused' | 'unknown' | null;
  readonly faults: number;
}

export const rowStoreRules = rulesFor<{
  context: RowStoreContext;
  event: Received<ToRowStore> | { readonly type: 'store.refuse' | 'store.lose' };
  input: { readonly row?: ModelRow };
  message: FromRowStore;
  emitted: never;
}>();
const { types, guard, act } = rowStoreRules;

const machine = setup({
  types,
  guards: {
    mayRead: guard(({ failure }) => !failure),
    mayWrite: guard(
      'Commit',
      ({ failure, token, row }, write) => !failure && write.token === token && write.row.revision === row.revision + 1,
    ),
  },
  actions: {
    sendRow: act('Load', ({ row, token }, { call, token: own }) => ({
      reply: { type: 'Result', call, isLoad: true, outcome: own === token ? 'done' : 'refused', row },
    })),
    writeRow: act('Commit', ({ sqlCommits }, { row, hasSql = false }) => ({
      change: { row, sqlCommits: sqlCommits + Number(hasSql) },
    })),
    acknowledge: act('Commit', (_, { call }) => ({
      reply: { type: 'Result', call, isLoad: false, outcome: 'done', row: null },
    })),
    failCall: act(['Load', 'Commit'], ({ failure }, { type, call }) => ({
      change: { failure: null },
      reply: { type: 'Result', call, isLoad: type === 'Load', outcome: failure ?? 'refused', row: null },
    })),
    grantToken: act('Assign', ({ token }, { node }) => ({
      change: { token: token + 1 },
      send: { to: address('owner', node), message: { type: 'Grant', token: token + 1 } },
    })),
    planFailure: act(({ faults }, { type }) => ({
      change: { failure: type === 'store.refuse' ? 'refused' : 'unknown', faults: faults + 1 },
    })),
  },
}).createMachine({
  id: 'rowStore',
  context: ({ input: { row = NO_ROW } }) => ({ token: 1, row, sqlCommits: 0, failure: null, faults: 0 }),
  initial: 'serving',
  states: {
    serving: {
      on: {
        Load: [{ guard: 'mayRead', actions: 'sendRow' }, { actions: 'failCall' }],
        Commit: [{ guard: 'mayWrite', actions: ['writeRow', 'acknowledge'] }, { actions: 'failCall' }],
        Assign: { actions: 'grantToken' },
        'store.refuse': { actions: 'planFailure' },
        'store.lose': { actions: 'planFailure' },
      },
    },
  },
});

/** A linearizable store with one row, and the token of its shard. */
export const rowStore = defineProtocol({
  name: 'row-store',
  channels: 'lossy',
  machine,
  messages: { Load: load, Commit: commit, Assign: assign },
  view: { facts: { token: 'token', steps: '*row.entity.steps', revision: 'row.revision' }, story: rowStoreStory },
});
