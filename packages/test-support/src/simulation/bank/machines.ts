import { sendToEntity } from '@synod/entities';
import { type AnyEventObject, type AnyStateMachine, assign, createMachine, fromPromise, setup, stateIn } from 'xstate';

/** In dollars. */
export const OPENING_BALANCE = 100_000;
export const FEE = 1;
export const DEADLINE_MS = 12_000;

/** Odd versions count in dollars, and even ones in cents. */
export const unitsPerDollar = (version: number): number => (version % 2 === 0 ? 100 : 1);

/** The input of the promise that pays a fee. `at` and `timeline` belong to the step that has invoked it. */
interface Payment {
  readonly id: string;
  readonly amount: number;
  readonly at: number;
  readonly timeline: number;
}

export interface OutsideCalls {
  stamp(): Pick<Payment, 'at' | 'timeline'>;
  pay(payment: Payment): Promise<void>;
  /** Forbids a later payment, and returns whether the fee was paid. */
  settle(id: string): Promise<boolean>;
}

export function kindsOf(version: number, firstMigration: number, hasRetries: boolean, outside: OutsideCalls) {
  const migrate: Record<number, object> = {};
  for (let from = firstMigration; from < version; from++) {
    const convert = (old: Payment) => ({ ...old, amount: from % 2 === 0 ? old.amount / 100 : old.amount * 100 });
    const events = { START: convert, CREDIT: convert };
    migrate[from] = { context: convert, events, actors: { pay: { input: convert } } };
  }
  const retries = hasRetries && { pay: { attempts: 3, concurrency: 4 } };
  const actors = { ...retries, settle: { attempts: 100, backoffMs: 100 } };
  return [
    { name: 'account', machine: accountMachine(unitsPerDollar(version)) as AnyStateMachine, migrate },
    { name: 'transfer', machine: transferMachine(unitsPerDollar(version), outside), migrate, actors },
  ];
}

// The field `amount` of a context or a message is the money that it holds.
// Only the oracle reads `ref`, `unit` and `taken`.

const idOf = ({ event }: { event: AnyEventObject }): string => event.id;
const startOf = (order: object, amount: number, unit: number) => ({ ...order, type: 'START', amount, unit });

const accountMachine = (unit: number) =>
  createMachine({
    types: {} as { events: AnyEventObject },
    context: { amount: OPENING_BALANCE * unit, taken: [] as string[] },
    initial: 'open',
    states: { open: { on: { FREEZE: 'frozen' } }, frozen: { after: { 6000: 'open' } } },
    on: {
      TRANSFER: {
        actions: [
          assign({ amount: ({ context, event }) => context.amount - event.dollars * unit }),
          sendToEntity('transfer', idOf, ({ event }) => startOf(event, event.dollars * unit, unit), { input: null }),
        ],
      },
      CREDIT: {
        guard: stateIn('open'),
        actions: [
          assign({ amount: ({ context, event }) => context.amount + event.amount }),
          assign({ taken: ({ context, event }) => [...context.taken, event.ref] }),
          sendToEntity('transfer', idOf, { type: 'CREDITED' }),
        ],
      },
    },
  });

function transferMachine(unit: number, outside: OutsideCalls) {
  const context = { id: '', from: '', to: '', amount: 0, taken: [] as string[] };
  const credit = (side: 'from' | 'to') =>
    sendToEntity<typeof context, AnyEventObject, AnyEventObject, AnyEventObject>(
      'account',
      ({ context }) => context[side],
      ({ context: { id, amount } }) => ({ type: 'CREDIT', id, amount, ref: `${id} ${side}`, unit }),
    );
  const rejected = { target: 'refunding', actions: 'takeBack' } as const;
  return setup({
    types: { context },
    actors: {
      pay: fromPromise<void, Payment>(({ input }) => outside.pay(input)),
      settle: fromPromise<boolean, string>(({ input }) => outside.settle(input)),
    },
    actions: {
      take: assign(({ event: { id, from, to, amount } }) => ({ id, from, to, amount, taken: [id] })),
      takeBack: assign({ amount: ({ event }) => event.event.amount }),
      bookFee: assign(({ context: { id, amount } }) => ({ amount: amount - FEE * unit, taken: [id, `${id} fee`] })),
      clear: assign({ amount: 0 }),
    },
  }).createMachine({
    context,
    initial: 'new',
    states: {
      new: { on: { START: { target: 'paying', actions: 'take' } } },
      paying: {
        invoke: {
          src: 'pay',
          input: ({ context }) => ({ id: context.id, amount: FEE * unit, ...outside.stamp() }),
          onDone: 'crediting',
          onError: 'settling',
        },
        after: { [DEADLINE_MS]: 'settling' },
      },
      settling: {
        invoke: {
          src: 'settle',
          input: ({ context }) => context.id,
          onDone: [{ guard: ({ event }) => event.output, target: 'crediting' }, { target: 'refunding' }],
        },
      },
      crediting: {
        entry: ['bookFee', credit('to'), 'clear'],
        on: { CREDITED: 'completed', 'entity.notTaken': rejected, 'entity.undelivered': rejected },
      },
      refunding: { entry: [credit('from'), 'clear'], on: { CREDITED: 'refunded' } },
      completed: { type: 'final' },
      refunded: { type: 'final' },
    },
  });
}
