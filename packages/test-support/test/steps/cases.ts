import { runInThisContext } from 'node:vm';
import { sendToEntity } from '@synod/entities';
import { asAssign, callerOf, deadline } from '@synod/protocol';
import * as v from 'valibot';
import { expect } from 'vitest';
import * as xstate from 'xstate';
import { type Host, START, type Subject } from './hosts.ts';

// The table of cases for the rules of packages/docs/reference/steps.md. Each case has one result for all hosts.
// Each entry of `except` is a difference that the page lists.

// biome-ignore lint/suspicious/noExplicitAny: the machines have no types
type Any = any;

const { assign, createMachine, enqueueActions, fromPromise, raise, setup } = xstate as Any;

export interface Case {
  readonly name: string;
  /** The app's actions and promises note their calls in `log`. */
  machine(log: unknown[]): xstate.AnyStateMachine;
  run(subject: Subject, log: unknown[]): Promise<unknown>;
  readonly expected: unknown;
  readonly except?: Partial<Record<Host, unknown>>;
  /** Default: all. */
  readonly hosts?: readonly Host[];
}

const DAY = 86_400_000;
const GO = { type: 'GO' };
const TAKEN = { taken: true };
const WITH_KEYS: Host[] = ['row', 'entity'];

/** The outcome of a call, or the code or message of its error's cause. */
const resultOf = (call: Promise<unknown>) =>
  call.catch((error) => `fails: ${error.cause?.code ?? error.cause?.message ?? error.code}`);

const later = () => new Promise(setImmediate);

const forbid = () => {
  throw new Error('forbidden');
};

const noting = (log: unknown[], text: string) => () => void log.push(text);

const charging = (log: unknown[], call = async (_: Any): Promise<unknown> => undefined) => ({
  src: fromPromise((args: Any) => {
    log.push('charge');
    return call(args);
  }),
  onDone: 'paid',
});

/** `cart` has the given transitions to `paying`, which invokes a promise. */
const order = (cart: object, invoke: object, context = {}) =>
  createMachine({ id: 'order', context, initial: 'cart', states: { cart, paying: { invoke }, paid: {}, failed: {} } });

const reacting = (context: object, actions: unknown) => createMachine({ id: 'room', context, on: { GO: { actions } } });

async function sendAndRead(subject: Subject, log: unknown[], event: xstate.AnyEventObject = GO) {
  const result = await resultOf(subject.send(event));
  return { result, context: (await subject.read()).context, log };
}

/** Notes the effects of a day, and then those of `retry`. */
async function waitAndRetry(subject: Subject, log: unknown[]) {
  await subject.advance(DAY);
  const seen = { log: log.splice(0), failure: /forbidden/.test((await subject.failure()) ?? '') };
  if (seen.failure) await subject.retry();
  return { ...seen, afterRetry: log.splice(0) };
}

const errors: Case[] = [
  {
    name: 'an action throws: the caller gets the error, and no later effect starts',
    machine(log) {
      const actions = [noting(log, 'before'), forbid, noting(log, 'after')];
      const cart = { on: { GO: { target: 'paying', actions } } };
      return order(cart, charging(log));
    },
    async run(subject, log) {
      const result = await resultOf(subject.send(GO));
      const { value } = await subject.read();
      return { result, value, ...(await waitAndRetry(subject, log)) };
    },
    expected: { result: 'fails: forbidden', value: 'cart', log: ['before'], failure: false, afterRetry: [] },
    except: {
      row: { result: 'fails: forbidden', value: 'paying', log: ['before'], failure: true, afterRetry: ['charge'] },
    },
  },
  {
    name: 'an action throws: the event that an earlier one has sent is dropped',
    machine: (log) =>
      createMachine({
        on: {
          GO: { actions: [({ self }: Any) => self.send({ type: 'NEXT' }), forbid] },
          NEXT: { actions: noting(log, 'next') },
        },
      }),
    run: async (subject, log) => [await resultOf(subject.send(GO)), log],
    expected: ['fails: forbidden', []],
  },
  {
    name: 'an action throws: a repeat of its key is not acknowledged',
    hosts: WITH_KEYS,
    machine: (log) => reacting({}, [noting(log, 'mail'), forbid]),
    async run(subject, log) {
      const send = () => subject.send(GO, { key: 'k' }).catch(({ code }) => code);
      return [await send(), await send(), log];
    },
    expected: ['EVENT_REFUSED', 'EVENT_REFUSED', ['mail', 'mail']],
    except: { row: ['ACTION_FAILED', 'ACTION_FAILED', ['mail', 'mail']] },
  },
  {
    name: 'an action throws after an assign: a repeat of its key counts once, and fails until retry',
    hosts: WITH_KEYS,
    machine: () => reacting({ cents: 0 }, [assign({ cents: ({ context }: Any) => context.cents + 1 }), forbid]),
    async run(subject) {
      const send = () => resultOf(subject.send(GO, { key: 'k' }));
      return [await send(), await send(), await subject.retry().then(send), (await subject.read()).context];
    },
    expected: ['fails: forbidden', 'fails: forbidden', 'fails: forbidden', { cents: 0 }],
    except: { row: ['fails: forbidden', 'fails: ACTION_FAILED', { taken: true, repeated: true }, { cents: 1 }] },
  },
  {
    name: "the first action of a child throws after XState has started the child's promise: that is called once",
    hosts: ['row', 'entity', 'persisted'],
    machine(log) {
      const invoke = charging(log, () => later());
      const child = createMachine({ initial: 'paying', states: { paying: { entry: forbid, invoke }, paid: {} } });
      return order({ on: { GO: 'paying' } }, { src: child });
    },
    async run(subject, log) {
      const result = await resultOf(subject.send(GO));
      await later();
      await subject.advance(DAY);
      return [result, log, !!(await subject.failure())];
    },
    expected: ['fails: forbidden', ['charge'], true],
    except: { row: ['fails: forbidden', ['charge'], false] },
  },
  {
    name: 'the action of a timer throws: the mail before it goes out once',
    machine: (log) =>
      order({ after: { 1000: { target: 'paying', actions: [noting(log, 'mail'), forbid] } } }, charging(log)),
    run: waitAndRetry,
    expected: { log: ['mail'], failure: true, afterRetry: ['mail'] },
    except: {
      row: { log: ['mail'], failure: true, afterRetry: ['charge'] },
      plain: { log: ['mail'], failure: true, afterRetry: [] },
    },
  },
  {
    name: 'the action of a result throws: neither the call nor the mail is repeated',
    machine(log) {
      const onDone = { target: 'paid', actions: [noting(log, 'mail'), forbid] };
      return order({ on: { GO: 'paying' } }, { ...charging(log), onDone });
    },
    run: async (subject, log) => [await subject.send(GO), await waitAndRetry(subject, log)],
    expected: [TAKEN, { log: ['charge', 'mail'], failure: true, afterRetry: ['mail'] }],
    except: {
      row: [TAKEN, { log: ['charge', 'mail'], failure: false, afterRetry: [] }],
      plain: [TAKEN, { log: ['charge', 'mail'], failure: true, afterRetry: [] }],
    },
  },
  {
    name: 'a promise rejects without onError: it is called again only after retry',
    machine: (log) =>
      order(
        { on: { GO: 'paying' } },
        charging(log, async () => forbid()),
      ),
    run: async (subject, log) => [await subject.send(GO), await waitAndRetry(subject, log)],
    expected: [TAKEN, { log: ['charge'], failure: true, afterRetry: ['charge'] }],
    except: { plain: [TAKEN, { log: ['charge'], failure: false, afterRetry: [] }] },
  },
  {
    name: 'onError throws: the promise is called once',
    machine(log) {
      const onError = { target: 'failed', actions: assign({ reason: forbid }) };
      return order({ on: { GO: 'paying' } }, { ...charging(log, () => Promise.reject(new Error('lost'))), onError });
    },
    async run(subject, log) {
      await subject.send(GO);
      await subject.advance(DAY);
      return [log, !!(await subject.failure())];
    },
    expected: [['charge'], true],
    except: { plain: [['charge'], false] },
  },
  {
    name: 'a promise throws at once after a timer: it is called once',
    machine: (log) => order({ after: { 1000: 'paying' } }, charging(log, forbid)),
    hosts: ['row', 'entity', 'persisted'],
    run: waitAndRetry,
    expected: { log: ['charge'], failure: true, afterRetry: ['charge'] },
  },
];

/** A function of a script that is not strict, in which a write to a frozen object would fail silently. */
const sloppy = runInThisContext('({ context }) => { context.value = 2; }');

const changes: [kind: string, before: () => unknown, change: (args: Any) => unknown, after: unknown][] = [
  ['a field', () => 1, ({ context }) => context.value++, 2],
  ['a field in sloppy mode', () => 1, sloppy, 2],
  ['a nested list', () => ({ all: [[]] }), ({ context }) => context.value.all[0].push(1), { all: [[1]] }],
  ['a deleted field', () => ({ a: 1 }), ({ context }) => delete context.value.a, {}],
  ['a Map', () => new Map(), ({ context }) => context.value.set(1, 2), new Map([[1, 2]])],
  ['a Set', () => new Set(), ({ context }) => context.value.add(1), new Set([1])],
  ['a Date', () => new Date(0), ({ context }) => context.value.setTime(1), new Date(1)],
  ['the snapshot of self', () => [], ({ self }) => self.getSnapshot().context.value.push(1), [1]],
];

const push = ({ context }: Any) => void context.notes.push('ann');

const contexts: Case[] = [
  {
    name: 'an action may read getters whose values keep changing',
    machine(log) {
      let reads = 0;
      const counting = (fields: object) => Object.defineProperty(fields, 'n', { get: () => ++reads, enumerable: true });
      const read = ({ context }: Any) => log.push(context.all.every(({ n }: Any) => n > 0));
      return reacting({}, [assign({ all: () => [counting({}), counting({ type: 'a' })] }), read, assign({}), read]);
    },
    run: async (subject, log) => [await subject.send(GO), log],
    expected: [TAKEN, [true, true]],
  },
  ...[push, ({ context }: Any) => context.count++].map(
    (change, at): Case => ({
      name: `an enqueued action changes ${at === 0 ? 'a list' : 'a field'} through its closure: the call fails`,
      machine: () =>
        reacting(
          () => ({ notes: [], count: 0 }),
          [assign({ count: 0 }), enqueueActions((args: Any) => args.enqueue(() => change(args)))],
        ),
      hosts: ['row', 'entity', 'persisted'],
      async run(subject, log) {
        const result = await subject.send(GO).catch(({ message }) => /field "(\w+)" in place/.exec(message)?.[1]);
        return [result, await sendAndRead(subject, log, { type: 'OTHER' })];
      },
      expected: [
        at === 0 ? 'notes' : 'count',
        { result: { taken: false, guards: [] }, context: { notes: [], count: 0 }, log: [] },
      ],
    }),
  ),
  {
    name: 'a promise may change an input that shares nothing with the context',
    machine(log) {
      const invoke = {
        ...charging(log, async ({ input }) => input.sort()),
        input: ({ context }: Any) => [2, context.n],
      };
      return order({ on: { GO: 'paying' } }, invoke, { n: 1 });
    },
    run: async (subject) => [await subject.send(GO), (await subject.read()).value, subject.codes],
    expected: [TAKEN, 'paid', []],
  },
  ...changes.flatMap(([kind, before, change, after]): Case[] => [
    {
      name: `an action changes ${kind} in place: the call fails`,
      machine: () => reacting(() => ({ value: before() }), change),
      run: sendAndRead,
      expected: { result: 'fails: CONTEXT_MUTATED', context: { value: before() }, log: [] },
      except: { plain: { result: TAKEN, context: { value: after }, log: [] } },
    },
    {
      name: `asAssign changes ${kind} in place: the step stores it`,
      machine: () => reacting(() => ({ value: before() }), asAssign(change)),
      run: sendAndRead,
      expected: { result: TAKEN, context: { value: after }, log: [] },
    },
  ]),
  {
    name: 'an action changes the context: the error names the actions, the field and the fix, and no promise starts',
    hosts: ['row', 'entity', 'persisted'],
    machine: (log) =>
      order({ on: { GO: { target: 'paying', actions: ['join', 'mail'] } } }, charging(log), { notes: [] }).provide({
        actions: { join: push, mail() {} },
      }),
    run: async (subject, log) => [await subject.send(GO).catch(({ message }) => message), log],
    expected: [expect.stringMatching(/"join", "mail" of the machine "order" .* field "notes" .* asAssign\(\)/), []],
  },
  {
    name: 'an action changes the context through its parameters, or through an object of the event that enters it',
    hosts: ['row', 'entity', 'persisted'],
    machine: () =>
      createMachine({
        context: { notes: [] },
        on: {
          GO: { actions: { type: 'add', params: ({ context }: Any) => ({ list: context.notes }) } },
          KEEP: {
            actions: [({ event }: Any) => event.list.push(1), assign({ notes: ({ event }: Any) => event.list })],
          },
        },
      }).provide({ actions: { add: (_: Any, { list }: Any) => list.push(1) } }),
    run: async (subject) => [
      await resultOf(subject.send(GO)),
      await resultOf(subject.send({ type: 'KEEP', list: [] })),
    ],
    expected: ['fails: CONTEXT_MUTATED', 'fails: CONTEXT_MUTATED'],
  },
  {
    name: 'an action may change its own parameters, and the parts of its event that are not stored',
    machine: (log) =>
      createMachine({
        context: { notes: [] },
        on: { GO: { actions: { type: 'sort', params: () => [2, 1] } } },
      }).provide({
        actions: { sort: ({ event }: Any, list: number[]) => log.push(list.sort(), event.list.sort()) },
      }),
    run: (subject, log) => sendAndRead(subject, log, { type: 'GO', list: [4, 3] }),
    expected: {
      result: TAKEN,
      context: { notes: [] },
      log: [
        [1, 2],
        [3, 4],
      ],
    },
  },
  {
    name: 'each action sees the context of its place, although an assign changes it in place',
    machine(log) {
      const look = ({ context }: Any) => log.push([...context.notes]);
      const clear = asAssign(({ context }: Any) => context.notes.splice(0));
      return reacting(() => ({ notes: [] }), [look, asAssign(push), look, look, clear, look]);
    },
    run: sendAndRead,
    expected: { result: TAKEN, context: { notes: [] }, log: [[], ['ann'], ['ann'], []] },
  },
  {
    name: 'an action finds the object of its event and of its parameters in the context',
    machine: (log) =>
      reacting({ notes: [] }, [
        assign({ notes: ({ event }: Any) => [{}, event.note] }),
        { type: 'find', params: ({ context }: Any) => context.notes[0] },
      ]).provide({
        actions: {
          find: ({ context: { notes }, event }: Any, own: Any) =>
            log.push(notes.indexOf(own), notes.indexOf(event.note)),
        },
      }),
    run: async (subject, log) => [await subject.send({ type: 'GO', note: { text: 'a' } }), log],
    expected: [TAKEN, [0, 1]],
  },
  {
    name: 'an action sends an object of the context to its own machine',
    machine: () =>
      createMachine({
        context: () => ({ notes: [{}] }),
        on: {
          GO: { actions: ({ context, self }: Any) => self.send({ type: 'DROP', note: context.notes[0] }) },
          DROP: {
            actions: assign({
              notes: ({ context, event }: Any) => context.notes.filter((each: Any) => each !== event.note),
            }),
          },
        },
      }),
    run: sendAndRead,
    expected: { result: TAKEN, context: { notes: [] }, log: [] },
    except: { row: { result: TAKEN, context: { notes: [{}] }, log: [] } },
  },
  ...(
    [
      [
        'an async action',
        () =>
          reacting(
            () => ({ notes: [] }),
            (args: Any) => later().then(() => push(args)),
          ),
      ],
      ...[push, (args: Any) => later().then(() => push(args))].map((change, at) => [
        at === 0 ? 'a promise' : 'a promise that has waited',
        () => {
          const invoke = {
            ...charging([], async ({ input }) => change(input)),
            input: ({ context }: Any) => ({ context }),
          };
          return order({ on: { GO: 'paying' } }, invoke, () => ({ notes: [] }));
        },
      ]),
    ] as [string, Case['machine']][]
  ).map(
    ([kind, machine]): Case => ({
      name: `${kind} changes its copy: that is reported, and fails nothing`,
      machine,
      async run(subject) {
        const result = await subject.send(GO);
        await later();
        await subject.send({ type: 'OTHER' });
        return { result, context: (await subject.read()).context, codes: subject.codes };
      },
      expected: { result: TAKEN, context: { notes: [] }, codes: ['CONTEXT_MUTATED'] },
      except: { plain: { result: TAKEN, context: { notes: ['ann'] }, codes: [] } },
    }),
  ),
  {
    name: 'an async action that only reads is not reported, although a later step changes the context in place',
    machine: (log) =>
      createMachine({
        context: () => ({ notes: [] }),
        on: {
          GO: { actions: [({ context }: Any) => later().then(() => log.push(context.notes.length)), asAssign(push)] },
        },
      }),
    run: async (subject, log) => [await subject.send(GO), await later().then(() => log), subject.codes],
    expected: [TAKEN, [0], []],
    except: { plain: [TAKEN, [1], []] },
  },
  {
    name: 'asAssign refuses an async function',
    hosts: ['row', 'entity', 'persisted'],
    machine: () =>
      reacting(
        { notes: [] },
        asAssign(async (args: Any) => push(args)),
      ),
    run: sendAndRead,
    expected: { result: 'fails: MACHINE_ASYNC', context: { notes: [] }, log: [] },
  },
];

const paying = () =>
  createMachine({
    context: { paid: 0 },
    initial: 'draft',
    states: {
      draft: { on: { SUBMIT: 'open' } },
      open: { on: { PAID: { actions: assign({ paid: ({ context }: Any) => context.paid + 1 }) } } },
    },
  });

const PAID = { type: 'PAID' };
const REPEATED = { taken: true, repeated: true };

const keys: Case[] = [
  {
    name: 'an event without an effect leaves its key unused',
    hosts: WITH_KEYS,
    machine: paying,
    async run(subject) {
      const results = [];
      for (const event of [PAID, { type: 'SUBMIT' }, PAID, PAID])
        results.push(await subject.send(event, event === PAID ? { key: 'k' } : {}));
      return [results, (await subject.read()).context];
    },
    expected: [[{ taken: false, guards: [] }, TAKEN, TAKEN, REPEATED], { paid: 1 }],
  },
  {
    name: 'an event that only an eventless transition acts on uses its key',
    hosts: WITH_KEYS,
    machine: (log) =>
      createMachine({
        always: {
          guard: ({ event }: Any) => event.type === 'PAID' && log.length === 0 && !!log.push('guard'),
          actions: noting(log, 'mail'),
        },
      }),
    run: async (subject, log) => [await subject.send(PAID, { key: 'k' }), await subject.send(PAID, { key: 'k' }), log],
    expected: [{ taken: false, guards: [] }, { taken: false, guards: [], repeated: true }, ['guard', 'mail']],
  },
  {
    name: 'a key lasts four days, behind many later ones',
    hosts: WITH_KEYS,
    machine: paying,
    async run(subject) {
      await subject.send({ type: 'SUBMIT' });
      for (let at = 0; at < 30; at++) await subject.send(PAID, { key: `k${at}` });
      await subject.advance(4 * DAY - 1_000);
      await subject.send(PAID, { key: 'last' });
      return [await subject.send(PAID, { key: 'k0' }), (await subject.read()).context];
    },
    expected: [REPEATED, { paid: 31 }],
  },
  {
    name: 'a key is compared with its event, also by the toJSON of an instance',
    hosts: WITH_KEYS,
    machine: paying,
    async run(subject) {
      const send = (day: string) => resultOf(subject.send({ ...PAID, on: Temporal.PlainDate.from(day) }, { key: 'k' }));
      await subject.send({ type: 'SUBMIT' });
      return [await send('2030-01-01'), await send('2030-01-01'), await send('2030-01-02')];
    },
    expected: [TAKEN, REPEATED, 'fails: KEY_REUSED'],
  },
];

const credit = () => sendToEntity('subject', 'bob', { type: 'CREDIT' });
const debit = assign({ cents: 70 });

const lostNumbers: [kind: string, before: () => unknown, actions: unknown][] = [
  ['a field', () => 500, assign({ value: ({ context, event }: Any) => context.value + event.cents })],
  ['a field of a new object', () => ({ cents: 5 }), assign({ value: () => ({ cents: Number.NaN }) })],
  [
    'an item, in place',
    () => [{ cents: 5 }],
    asAssign(({ context, event }: Any) => (context.value[0].cents *= event.n)),
  ],
  ['a value of a Map', () => new Map([['a', 1]]), asAssign(({ context }: Any) => context.value.set('a', Number.NaN))],
  ['a date', () => new Date(0), assign({ value: ({ event }: Any) => new Date(event.at) })],
];

const mistakes: Case[] = [
  {
    name: 'NaN in a new field is reported once',
    hosts: ['row', 'entity', 'persisted'],
    machine: () => reacting({}, assign({ cents: ({ context }: Any) => context.cents + 1 })),
    run: async (subject) => [await subject.send(GO), await subject.send(GO), subject.codes],
    expected: [TAKEN, TAKEN, ['VALUE_NOT_A_NUMBER']],
  },
  ...lostNumbers.map(
    ([kind, before, actions]): Case => ({
      name: `a step turns ${kind} into NaN: it fails`,
      hosts: ['row', 'entity', 'persisted'],
      machine: (log) => reacting(() => ({ value: before() }), [actions, noting(log, 'mail')]),
      run: sendAndRead,
      expected: { result: 'fails: VALUE_NOT_A_NUMBER', context: { value: before() }, log: [] },
    }),
  ),
  {
    name: 'NaN may fill a field without a number, and move within a list',
    machine: () =>
      createMachine({
        context: { last: null, all: [1, Number.NaN] },
        on: {
          GO: { actions: assign({ last: Number.NaN }) },
          SHIFT: { actions: assign({ all: ({ context }: Any) => context.all.slice(1) }) },
        },
      }),
    run: async (subject, log) => [await subject.send(GO), await sendAndRead(subject, log, { type: 'SHIFT' })],
    expected: [TAKEN, { result: TAKEN, context: { last: Number.NaN, all: [Number.NaN] }, log: [] }],
  },
  ...(
    [
      ['enqueueActions', [debit, enqueueActions(() => void credit())]],
      ['an assign', assign(() => credit() && { cents: 70 })],
      ['a guard', enqueueActions(({ check, enqueue }: Any) => check(() => !!credit()) && enqueue(debit))],
    ] as const
  ).map(
    ([kind, actions]): Case => ({
      name: `${kind} makes a sendToEntity that it never uses: the step fails`,
      hosts: ['row', 'entity', 'persisted'],
      machine: () => reacting({ cents: 100 }, actions),
      run: sendAndRead,
      expected: { result: 'fails: ACTION_RETURNED', context: { cents: 100 }, log: [] },
    }),
  ),
  ...(
    [
      ['calls', async () => void credit()],
      ['awaits', () => later().then(async () => void (await credit()))],
    ] as const
  ).map(
    ([kind, call]): Case => ({
      name: `a promise ${kind} sendToEntity: it rejects`,
      hosts: ['row', 'entity', 'persisted'],
      machine(log) {
        const onError = { target: 'failed', actions: ({ event }: Any) => log.push(event.error.code) };
        return order({ on: { GO: 'paying' } }, { ...charging(log, call), onError });
      },
      async run(subject, log) {
        await subject.send(GO);
        await later();
        return [(await subject.read()).value, log];
      },
      expected: ['failed', ['charge', 'ACTION_RETURNED']],
    }),
  ),
  ...[[], [() => {}]].map(
    (custom): Case => ({
      name: `an event must fit its schema, in a machine with ${custom.length} custom actions`,
      machine: () =>
        setup({ schemas: { events: { GO: v.object({ n: v.optional(v.number(), 1) }) } } }).createMachine({
          context: { score: 0 },
          on: { GO: { actions: [assign({ score: ({ context, event }: Any) => context.score + event.n }), ...custom] } },
        }),
      async run(subject) {
        const refusal = await subject.send({ type: 'GO', n: '9' }).catch(({ code }) => code);
        return [refusal, await subject.send(GO), (await subject.read()).context];
      },
      expected: ['EVENT_REFUSED', TAKEN, { score: 1 }],
      except: { row: ['STORED_INVALID', TAKEN, { score: 1 }], entity: ['ENTITY_INVALID', TAKEN, { score: 1 }] },
    }),
  ),
];

const subscription = (end: (args: Any) => unknown, until: unknown) =>
  setup({ delays: { end: deadline(end as never) } }).createMachine({
    context: { until },
    initial: 'active',
    states: {
      active: {
        after: { end: 'expired' },
        on: { MOVE: { actions: assign({ until: ({ event }: Any) => event.until }) } },
      },
      expired: {},
    },
  });

/** The state just before and at `ms`. */
async function around(subject: Subject, ms: number) {
  await subject.advance(ms - 1);
  const before = await subject.read();
  await subject.advance(1);
  return [before.value, (await subject.read()).value];
}

const times: Case[] = [
  ...[30 * DAY, DAY / 2].map(
    (ms): Case => ({
      name: `a step moves a deadline of one day to ${ms / DAY} days`,
      machine: () => subscription(({ context }) => context.until, START + DAY),
      run: (subject) => subject.send({ type: 'MOVE', until: START + ms }).then(() => around(subject, ms)),
      expected: ['active', 'expired'],
    }),
  ),
  {
    name: 'a deadline that reads the clock does not move with the clock',
    machine: () => subscription(() => Temporal.Now.instant().add({ hours: 24 }), 0),
    async run(subject) {
      await subject.advance(DAY / 2);
      await subject.send({ type: 'MOVE', until: 1 });
      return around(subject, DAY / 2);
    },
    expected: ['active', 'expired'],
  },
  {
    name: 'a deadline stays if the new context gives no time',
    machine: () => subscription(({ context }) => context.until, new Date(START + DAY)),
    run: (subject) => subject.send({ type: 'MOVE', until: null }).then(() => around(subject, DAY)),
    expected: ['active', 'expired'],
  },
  {
    name: 'a raise without a delay is an ordinary one',
    machine: () =>
      createMachine({
        context: { isPublic: false },
        on: {
          GO: { actions: raise({ type: 'PUBLISH' }, { delay: ({ event }: Any) => event.delayMs }) },
          PUBLISH: { actions: assign({ isPublic: true }) },
        },
      }),
    run: sendAndRead,
    expected: { result: TAKEN, context: { isPublic: true }, log: [] },
  },
  {
    name: "Temporal's values are sent and stored, and Temporal.Now follows the host's clock",
    machine: () => reacting({}, assign({ all: ({ event }: Any) => [...event.all, Temporal.Now.instant()] })),
    async run(subject) {
      const zoned = Temporal.ZonedDateTime.from('2030-03-01T10:00[Europe/Berlin]');
      await subject.send({ type: 'GO', all: [zoned, zoned.toPlainDate(), Temporal.Duration.from({ hours: 2 })] });
      const { all } = (await subject.read()).context as { all: object[] };
      return all.map((each) => `${each.constructor.name} ${each}`);
    },
    expected: [
      'ZonedDateTime 2030-03-01T10:00:00+01:00[Europe/Berlin]',
      'PlainDate 2030-03-01',
      'Duration PT2H',
      'Instant 2030-01-01T00:00:00Z',
    ],
  },
];

const guarded = (custom: unknown[] = []) =>
  setup({ guards: { isManager: ({ event }: Any) => callerOf(event) === 'manager' } }).createMachine({
    initial: 'open',
    states: {
      open: { on: { APPROVE: { guard: 'isManager', target: 'approved' }, GO: { actions: [assign({}), ...custom] } } },
      approved: {},
    },
  });

const answers: Case[] = [
  ...[[], [() => {}]].map(
    (custom): Case => ({
      name: `the outcome names the guard, in a machine with ${custom.length} custom actions`,
      machine: () => guarded(custom),
      run: (subject) => Promise.all(['GO', 'APPROVE', 'OTHER'].map((type) => subject.send({ type }))),
      expected: [TAKEN, { taken: false, guards: ['isManager'] }, { taken: false, guards: [] }],
    }),
  ),
  {
    name: 'guards read the option by',
    hosts: WITH_KEYS,
    machine: () => guarded(),
    run: (subject) => Promise.all(['clerk', 'manager'].map((by) => subject.send({ type: 'APPROVE' }, { by }))),
    expected: [{ taken: false, guards: ['isManager'] }, TAKEN],
  },
  {
    name: 'the option if lets one of two overlapping calls pass, and a repeat is answered before it',
    hosts: WITH_KEYS,
    machine: paying,
    async run(subject) {
      const pay = (key: string) => subject.send(PAID, { key, if: ({ context }) => context.paid === 0 });
      await subject.send({ type: 'SUBMIT' });
      return [await Promise.all([pay('a'), pay('b')]), await pay('a'), (await subject.read()).context];
    },
    expected: [[TAKEN, { taken: false, guards: ['(if)'] }], REPEATED, { paid: 1 }],
  },
];

export const CASES: Record<string, readonly Case[]> = {
  'an error is told, and repeats nothing': errors,
  'only assign changes a stored context': contexts,
  'a send without an effect leaves its key unused': keys,
  'a known mistake is never acknowledged': mistakes,
  'time works as users expect': times,
  'the answers agree': answers,
};
