import { assign, createMachine, fromCallback, fromPromise } from 'xstate';
import type { EntitiesOptions, Entity, HistoryRecord } from '../src/index.ts';
import { sendToEntity } from '../src/index.ts';
import { TestInstances } from './instances.ts';

export const HOUR = 3_600_000;

const thrower = (text: string) => () => {
  throw new Error(text);
};

export const claim = createMachine(
  {
    id: 'claim',
    types: {} as { context: Record<string, unknown>; input: object | undefined },
    context: ({ input }) => ({ ...input }),
    initial: 'open',
    on: {
      SET: { actions: assign(({ event }) => event.values) },
      THROW: { actions: assign(({ event }) => thrower(event.text ?? 'in assign')()) },
      UNDO: { target: '.closed', actions: thrower('in action') },
      TELL: { actions: sendToEntity('claim', 'other', { type: 'SET', values: { told: true } }) },
    },
    states: {
      open: {
        on: {
          APPROVE: { guard: 'isSmall', target: 'paying' },
          BREAK: 'breaking',
          LISTEN: 'listening',
          CLOSE: 'closed',
        },
      },
      paying: { invoke: { id: 'pay', src: fromPromise(async () => ({ receipt: 7 })), onDone: 'paid' } },
      paid: { after: { 1000: 'closed' } },
      breaking: { invoke: { id: 'bank', src: fromPromise(async () => thrower('bank is down')()) } },
      listening: { invoke: { src: fromCallback(() => {}) } },
      closed: { type: 'final' },
    },
  },
  { guards: { isSmall: ({ context }) => !context.isLarge } },
);

export const set = (values: object) => ({ type: 'SET', values });

export function historyOf(
  instances: TestInstances,
  entity: Pick<Entity, 'history'>,
  range?: Parameters<Entity['history']>[0],
): Promise<HistoryRecord[]> {
  const read = async () => {
    const records: HistoryRecord[] = [];
    for await (const record of entity.history(range)) records.push(record);
    return records;
  };
  return instances.settle(read());
}

export const outline = (records: readonly HistoryRecord[]): string[] =>
  records.map(({ sequence, kind, value }) => `${sequence} ${kind} ${value}`);

export const storedRecords = async ({ tables }: TestInstances, id = '1') =>
  (await tables.get('claim')?.history?.({ id, from: 0, limit: 1_000 })) ?? [];

export const storedRow = async ({ tables }: TestInstances, id = '1') => (await tables.get('claim')?.load([id]))?.[0];

/** Opens claims with a history, and creates one. */
export async function start(input: object = {}, options: Partial<EntitiesOptions<typeof claim>> = {}) {
  const t = new TestInstances();
  const claims = await t.open('a', claim, { historyMs: HOUR, ...options });
  const entity = claims.get('1');
  await t.settle(entity.create(input, { by: 'ann' }));
  return { t, claims, entity };
}
