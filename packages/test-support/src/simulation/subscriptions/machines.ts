import { deadline } from '@synod/protocol';
import { cron } from '@synod/protocol/cron';
import type { Migration } from '@synod/runtime';
import { type AnyEventObject, type AnyStateMachine, assign, fromPromise, setup } from 'xstate';
import type { SubscriptionPlan } from './plan.ts';
import { PERIOD_MS, type Shape, waitsOf } from './releases.ts';

/** The time that a charge may take, in milliseconds. The provider answers within 20 s, or never. */
export const ATTEMPT_MS = 25_000;

/** The input of a subscription. Each of its periods is charged at its end. */
export interface Terms {
  readonly id: string;
  readonly startsAt: number;
  readonly periods: number;
}

/** The context of a subscription. `Shape` names its other fields. */
export interface Subscription extends Terms, Record<string, unknown> {
  /** The number of paid periods. */
  readonly paid: number;
  /** The idempotency key of the current charge. The step at the end of a period makes a new one. */
  readonly invoice: string;
  /** The keys of the webhooks that have arrived. */
  readonly credits: readonly string[];
}

export interface Receipt {
  readonly paid: number;
  readonly isLast: boolean;
}

export interface Provider {
  newKey(context: Subscription): string;
  charge(input: Subscription, signal: AbortSignal): Promise<Receipt>;
}

export const BUG = 'simulated bug in onDone';
export const CARD = 'the number of a card';
export const customerOf = (id: string): string => `the customer of ${id}`;

/** A Standard Schema that requires the fields of a shape. */
function schemaOf({ customer, lengths }: Shape) {
  const validate = (value: Subscription) => {
    const missing = ['id', customer, ...lengths].filter((name) => value[name] === undefined);
    return missing.length > 0 ? { issues: missing.map((name) => ({ message: 'missing', path: [name] })) } : { value };
  };
  return { '~standard': { version: 1, vendor: 'simulation', validate } };
}

/** The fields of a version's context, as `synod shape` would record them. */
export const fieldsOf = ({ customer, lengths, hasCard }: Shape): Record<string, string> => ({
  ...{ id: 'string', startsAt: 'number', periods: 'number', paid: 'number', invoice: 'string', credits: 'list' },
  ...Object.fromEntries(lengths.map((name) => [name, 'number'])),
  [customer]: 'string',
  ...(hasCard && { card: 'string' }),
});

export function subscriptionMachine(shape: Shape, plan: SubscriptionPlan, provider: Provider): AnyStateMachine {
  const waits = waitsOf(shape);
  const delayOf = (before: number) => {
    const dueAt = ({ context }: { context: Subscription }) =>
      context.startsAt + (context.paid + 1 - before) * (context[shape.lengths.at(-1) as string] as number);
    if (shape.form === 'deadline') return deadline(dueAt);
    return (args: { context: Subscription }) => Math.max(0, dueAt(args) - Date.now());
  };
  const named = shape.form === 'fixed' ? [] : waits;
  const charge = async (input: Subscription, signal: AbortSignal) => {
    const { paid, isLast } = await provider.charge(input, signal);
    return { [shape.receipt]: paid, isLast };
  };
  const failIn = (bug: Shape['bug']): undefined => {
    if (shape.bug === bug) throw new Error(BUG);
  };
  const book = shape.bug === 'custom action' ? (['book', 'notify'] as const) : 'book';
  const renew = { target: 'charging', actions: 'newInvoice' };
  return setup({
    types: {} as { context: Subscription; input: Terms; events: AnyEventObject },
    ...(plan.hasSchema && { schemas: { context: schemaOf(shape) } }),
    actors: { charge: fromPromise<{ isLast: boolean }, Subscription>(({ input, signal }) => charge(input, signal)) },
    delays: Object.fromEntries(named.map(({ key, before }) => [key, delayOf(before)])),
    actions: {
      newInvoice: assign({ invoice: ({ context }) => provider.newKey(context) }),
      book: assign({ paid: ({ event }) => failIn('assignment') ?? event.output[shape.receipt] }),
      notify: () => failIn('custom action'),
      credit: assign({ credits: ({ context, event }) => [...context.credits, event.key] }),
    },
  }).createMachine({
    id: 'subscription',
    context: ({ input }) => ({
      ...input,
      ...Object.fromEntries(shape.lengths.map((name) => [name, PERIOD_MS])),
      [shape.customer]: customerOf(input.id),
      ...(shape.hasCard && { card: CARD }),
      paid: 0,
      invoice: '',
      credits: [],
    }),
    initial: shape.state,
    states: {
      ...Object.fromEntries(
        waits.map(({ name, key }, at) => [name, { after: { [key]: waits[at + 1]?.name ?? renew } }]),
      ),
      charging: {
        invoke: {
          src: 'charge',
          input: ({ context }) => context,
          onDone: [
            { guard: ({ event }) => event.output.isLast, target: 'ended', actions: book },
            { target: shape.state, actions: book },
          ],
          onError: 'retrying',
        },
        after: plan.limit === 'state' ? { [ATTEMPT_MS]: 'retrying' } : {},
      },
      retrying: { after: { 3000: 'charging' } },
      ended: { type: 'final' },
    },
    on: { CREDIT: { actions: 'credit' } },
  });
}

/** A job that runs each minute. `times` has the time of its creation, and those of its runs. */
export function jobMachine({ state, key }: Shape): AnyStateMachine {
  return setup({
    types: { context: {} as { times: readonly number[] } },
    delays: { [`minute${key}`]: cron('* * * * *', { timeZone: 'Europe/Berlin' }) },
    actions: { run: assign({ times: ({ context }) => [...context.times, Date.now()] }) },
  }).createMachine({
    context: () => ({ times: [Date.now()] }),
    initial: state,
    states: { [state]: { after: { [`minute${key}`]: { target: state, reenter: true, actions: 'run' } } } },
  });
}

export const jobMigration = (old: Shape, { state, key }: Shape): Migration => ({
  ...(old.state !== state && { states: { [old.state]: state } }),
  ...(old.key !== key && { delays: { [`minute${old.key}`]: `minute${key}` } }),
});
