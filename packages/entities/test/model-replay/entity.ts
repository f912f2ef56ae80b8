import type { ModelAnswer, ModelRow } from '@synod/test-support/activation-model';
import { assign, setup } from 'xstate';
import { fromSql } from '../../src/api/from-sql.ts';
import type { EntityRow, EntityWrite } from '../../src/contract/store.ts';
import type { EntityOperation, EntityResult } from '../../src/requests/requests.ts';
import { type EntityState, entityStatusOf, stateOfRow } from '../../src/row/state.ts';
import { packArgument, packBytes } from '../../src/values/values.ts';

// The models' abstract entity as a real machine, and the translation of its rows, requests and results.

function fail(): never {
  throw new Error('planned failure');
}

/** The client of a transaction. It runs until the replay ends it. */
export type SqlClient = (signal: AbortSignal) => Promise<void>;

export const machine = setup({
  actors: { sql: fromSql(({ client, signal }) => (client as unknown as SqlClient)(signal)) },
  types: {} as { context: { steps: string[] } },
  actions: { record: assign({ steps: ({ context, event }, name?: string) => [...context.steps, name ?? event.type] }) },
}).createMachine({
  id: 'journal',
  context: { steps: [] },
  initial: 'open',
  states: {
    open: {
      initial: 'idle',
      states: {
        idle: {},
        querying: {
          invoke: {
            src: 'sql',
            onDone: { target: 'idle', actions: { type: 'record', params: 'result' } },
            onError: { target: 'idle', actions: { type: 'record', params: 'failure' } },
          },
        },
      },
      on: {
        sql: { target: '.querying', actions: 'record' },
        abort: { target: '.idle', actions: 'record' },
        first: { actions: 'record' },
        add: { actions: 'record' },
        tick: { actions: 'record' },
        throw: { actions: ['record', fail] },
        expire: { guard: ({ event }) => !event.isExpired || fail(), actions: 'record' },
        chain: { actions: ['record', ({ self }) => self.send({ type: 'further step' })] },
        'further step': { actions: ['record', ({ self }) => self.send({ type: 'effect' })] },
        effect: { actions: () => {} },
        // No single event parks an entity. A final state refuses events in the same way, until the next load.
        park: { target: 'ended', actions: 'record' },
      },
    },
    ended: { type: 'final' },
  },
});

const changed = (row: EntityRow, change: Partial<EntityState>): EntityRow => ({
  ...row,
  data: packBytes({ ...stateOfRow(row, ''), ...change }),
});

/** With older receipts in rows of their own, the turn of a request with a new key begins with a look-up. */
export const withLookUps = (row: EntityRow): EntityRow => changed(row, { hasSpilled: true });

/** The row after a write. The store parks an entity that has taken the step `park`. */
export function rowAfter(write: EntityWrite): EntityRow {
  const row = write as EntityRow;
  return row.status === 'done' ? { ...changed(row, { error: 'planned' }), status: 'parked' } : row;
}

export function operationOf(id: string, isExpired: boolean): EntityOperation {
  if (id === 'read') return { type: 'read' };
  if (id === 'delete') return { type: 'delete', key: id };
  return { type: 'send', key: id, event: packArgument(machine.id, 'event', { type: id, isExpired }) };
}

const stepsIn = (snapshot: { context: unknown }) => (snapshot.context as { steps: string[] }).steps;

/** The errors that refuse a request. Any other error has no counterpart in the models. */
const REFUSALS = ['EVENT_REFUSED', 'ENTITY_DONE', 'ENTITY_PARKED', 'ENTITY_NOT_FOUND'];

export function answerText({ id, outcome, steps }: Omit<ModelAnswer, 'type'>): string {
  return `answer ${id}: ${outcome} (${steps})`;
}

export function resultText(id: string, result: EntityResult): string {
  if ('retry' in result) return answerText({ id, outcome: 'retry', steps: [] });
  if ('error' in result)
    return REFUSALS.includes(result.error.code)
      ? answerText({ id, outcome: 'refused', steps: [] })
      : `answer ${id}: ${result.error.message}`;
  const [snapshot] = result.snapshots;
  return answerText({ id, outcome: 'done', steps: snapshot ? stepsIn(snapshot) : [] });
}

/** A deleted entity has no steps. The models keep them for their properties. */
export function commitText(
  token: number,
  { revision, entity, isMislabelled, hasResult }: ModelRow,
  hasSql = false,
): string {
  const steps = entity.steps.at(-1) === 'delete' ? 'deleted' : `steps (${entity.steps})`;
  const label = (isMislabelled ? ', mislabelled' : '') + (hasResult ? ', result' : '') + (hasSql ? ', SQL' : '');
  const content = `entity ${entity.revision}, ${steps}, receipts (${entity.receipts})`;
  return `commit ${revision} under token ${token}: ${content}${label}`;
}

/** The real entity's creation has taken one write and one step, which the models do not count. */
export function writeText(write: EntityWrite, hasSql = false): string {
  const state = stateOfRow(write as EntityRow, '');
  const steps = state.actor ? stepsIn(state.actor.snapshot) : ['delete'];
  const entity = { revision: state.revision - 1, steps, receipts: state.receipts.map(({ key }) => key) };
  const isMislabelled = write.status !== entityStatusOf(state);
  const hasResult = state.runs?.some(({ result }) => result);
  return commitText(write.token, { revision: write.revision - 1, entity, isMislabelled, hasResult }, hasSql);
}
