/** @module-tag slow */

import { callerOf } from '@synod/statechart/internal';
import { describe, expect, it } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, assign, createMachine, raise } from 'xstate';
import type { AppProperty } from '../src/app/model/options.ts';
import { searchMachine } from '../src/findings/check-machine.ts';
import { generateTests } from '../src/generate/generate.ts';
import { createPayloads } from '../src/payloads/create.ts';
import { play } from '../src/play/guarded-play.ts';
import { machineAdapter } from '../src/play/machine-adapter.ts';
import type { MachineProperty, MachineStepProperty } from '../src/properties/property.ts';
import { explore } from '../src/random/explore.ts';
import { checkRun } from '../src/saved/check-run.ts';
import { encodeSavedRun, parseSavedRun, savedRunOf } from '../src/saved/file.ts';
import type { Adapter } from '../src/steps/implementation.ts';
import { ADAPTER_COVERAGE } from '../src/targets/target.ts';
import { checkUpgrade } from '../src/upgrade/upgrade.ts';

type User = { id: string; role: string; roles?: string[]; limit?: number; email?: string };
type Guard = (args: { context: { owner: string }; event: AnyEventObject }) => boolean;

const userOf = (event: AnyEventObject) => callerOf<User>(event);
const callers = [
  { id: 'ann', role: 'manager' },
  { id: 'bob', role: 'manager' },
  { id: 'cy', role: 'clerk' },
  { id: 'di', role: 'auditor' },
];

const claimWith = (guard: Guard): AnyStateMachine =>
  createMachine({
    context: { owner: 'ann' },
    initial: 'review',
    states: { review: { on: { APPROVE: { guard, target: 'approved' } } }, approved: {} },
  });

const isManager: Guard = ({ event }) => callerOf<User>(event)?.role === 'manager';
const isOther: Guard = ({ context, event }) => !!userOf(event) && userOf(event)?.id !== context.owner;
const claim = claimWith((args) => isManager(args) && isOther(args));

const rule = {
  name: 'Rule',
  kind: 'step',
  holds(before, after, step) {
    const user = step.by as User | undefined;
    return before.value === after.value || (user?.role === 'manager' && user.id !== before.context.owner);
  },
} satisfies MachineProperty<{ owner: string }> as MachineProperty;
const properties = [rule];
const never: AppProperty[] = [{ name: 'Never', kind: 'always', holds: ({ value }) => value !== 'approved' }];

describe.each([
  ['given', { callers }],
  ['inferred', {}],
])('%s callers', (_, cases) => {
  it('pass a correct machine', async () => {
    expect(await searchMachine(claim, { properties, cases })).toMatchObject({
      gaps: [],
      verdict: 'holds',
      unreached: [],
    });
  });

  it.each<[string, Guard]>([
    ['the owner', isManager],
    ['the role', isOther],
    ['the caller', () => Math.max(1) === 1],
  ])('find a guard that ignores %s', async (_, guard) => {
    const machine = claimWith(guard);
    for (const options of [{}, { seeds: { from: 1, to: 30 } }]) {
      const [failure] = (await searchMachine(machine, { properties, cases, ...options })).failures;
      expect(failure?.steps).toHaveLength(1);
      if (!options.seeds) expect(failure?.story[1]?.[0]).toMatch(/^APPROVE by \{.*\} arrives/);
      const saved = parseSavedRun(encodeSavedRun(savedRunOf(ORIGIN, failure as never)));
      const run = { property: 'Rule', input: undefined, steps: saved.steps };
      expect(() => checkRun(machine, run, { properties })).toThrow('"Rule" is violated');
      checkRun(claim, run, { properties });
    }
    const { failures } = await explore(machine, { properties, values: cases, runs: 30, length: 5, real: true });
    expect(failures).toMatchObject([{ property: 'Rule', steps: [{ send: { type: 'APPROVE' } }] }]);
  });

  it.each([{}, { coverage: ADAPTER_COVERAGE }])('generate tests that notice a missing rule (%#)', async (options) => {
    const { tests } = generateTests(claim, { payloads: createPayloads(claim, cases), ...options });
    const playAll = async (machine: AnyStateMachine) => {
      for (const test of tests) await play(machineAdapter(machine), test);
    };
    await playAll(claim);
    const admitsAnonymous: Guard = (args) => !userOf(args.event) || (isManager(args) && isOther(args));
    const admitsAuditor: Guard = (args) => userOf(args.event)?.role !== 'clerk' && isOther(args);
    for (const guard of [isManager, isOther, admitsAnonymous, admitsAuditor])
      await expect(playAll(claimWith(guard)), guard.name).rejects.toThrow('APPROVE');
  });
});

it('tests refusals with one run for each state and one for each guarded transition', () => {
  const machine = createMachine({
    context: { owner: 'ann' },
    initial: 'review',
    on: { ASSIGN: { guard: isManager, actions: assign({ owner: 'bob' }) } },
    states: { review: { on: { APPROVE: { guard: isManager, target: 'approved' } } }, approved: {} },
  });
  const payloads = createPayloads(machine, { callers: callers.slice(1, 3) });
  const tests = generateTests(machine, { payloads }).tests.filter(({ target }) => target.kind === 'refusals');
  // Two events in two states, and two transitions with three callers.
  expect(tests.flatMap(({ target, also }) => [target, ...also])).toHaveLength(2 * 2 + 2 * 3);
  expect(tests).toHaveLength(4);
});

const ORIGIN = { command: 'check', module: 'claim.ts', machine: 'claim', seed: 1, real: false } as const;
const RIGHTS: Record<string, string[]> = { clerk: [], boss: ['approve'] };

it.each<[string, Guard]>([
  ['a text', ({ event }) => callerOf(event) === 'root'],
  ['no caller', ({ event }) => !callerOf(event)],
  ['a list of roles', ({ event }) => !!userOf(event)?.roles?.includes('a') && !userOf(event)?.roles?.includes('b')],
  ['a table', ({ event }) => !!RIGHTS[userOf(event)?.role ?? '']?.includes('approve')],
  ['a suffix', ({ event }) => !!userOf(event)?.email?.endsWith('@example.org')],
  ['a limit', ({ event }) => event.amount > 500 && event.amount <= (userOf(event)?.limit ?? 0)],
  ['a payload behind a role', (args) => isManager(args) && args.event.code === 'x7' && args.event.n === 91],
])('infers the caller for a guard on %s', async (_, guard) => {
  expect((await searchMachine(claimWith(guard), { properties: never })).verdict).toBe('violated');
});

it('inferred callers decide a rule about a stored caller', async () => {
  const machine = (guard: Guard): AnyStateMachine =>
    createMachine({
      context: { owner: '' },
      initial: 'draft',
      states: {
        draft: { on: { SUBMIT: { target: 'review', actions: assign({ owner: ({ event }) => userOf(event)?.id }) } } },
        review: { on: { APPROVE: { guard, target: 'approved' } } },
        approved: {},
      },
    } as never);
  const holds: MachineStepProperty<{ owner: string }>['holds'] = (before, after, { by }) =>
    !before.matches('review') || after.matches('review') || (by as User).id !== before.context.owner;
  const options = { properties: [{ name: 'P', kind: 'step' as const, holds }] };
  expect(await searchMachine(machine(isOther), options)).toMatchObject({ gaps: [], verdict: 'holds' });
  expect((await searchMachine(machine(isManager), options)).verdict).toBe('violated');
});

it('takes payloads from given callers', async () => {
  const machine = claimWith(({ event }) => !!userOf(event) && event.amount === userOf(event)?.limit);
  const { failures } = await searchMachine(machine, { properties: never, cases: { callers: [{ limit: 731 }] } });
  expect(failures[0]?.steps).toMatchObject([{ send: { amount: 731 }, by: { limit: 731 } }]);
});

it('reports callers that it has not tried', async () => {
  const opaque = claimWith(({ event }) => btoa(userOf(event)?.id ?? '') === 'cm9vdA==');
  expect((await searchMachine(opaque, { properties: never })).gaps.join()).toContain('cases = { callers: [');
  const { gaps } = await searchMachine(claimWith(isManager), { properties, cases: { callers: callers.slice(1) } });
  expect(gaps.join()).toContain(`No caller's "id" ever equals "context.owner"`);
  expect(() => createPayloads(claim, { callers: {} as never })).toThrow('"callers" is not a list');
});

it.each([new (class User {})(), { can: () => true }])('refuses a caller that cannot be stored (%#)', async (by) => {
  await expect(searchMachine(claim, { cases: { callers: [{ since: new Date(0) }, by] } })).rejects.toMatchObject({
    code: 'PAYLOAD_INVALID',
    message: expect.stringContaining('callers[1]'),
  });
});

it.each(['caller', 'users'])('does not ignore the cases "%s"', async (name) => {
  const cases = { [name]: callers };
  await expect(searchMachine(claim, { cases })).rejects.toThrow(`cases has no option "${name}"`);
  expect(() => createPayloads(createMachine({}), cases)).toThrow(`cases has no option "${name}"`);
});

it('infers callers for an upgrade', () => {
  expect(checkUpgrade(claim, claim, { version: 2, migrate: {} }).states).toContain('approved');
});

it('lets a property read the caller with callerOf', async () => {
  const holds = (_: unknown, __: unknown, step: object) => userOf(Object(step).send)?.role !== 'guest';
  const { failures } = await searchMachine(
    claimWith(() => Math.max(1) === 1),
    { properties: [{ name: 'P', kind: 'step', holds }] },
  );
  expect(failures[0]?.steps).toMatchObject([{ by: { role: 'guest' } }]);
});

it.each([
  [
    'caller',
    assign({ kept: ({ event }) => userOf(event) }),
    ({ context }: never) => Object(context).kept?.role === 'clerk',
  ],
  [
    'event',
    assign({ kept: ({ event }) => event }),
    ({ context }: never) => userOf(Object(context).kept)?.role === 'clerk',
  ],
  ['delayed event', raise(({ event }) => event, { delay: 5 }), ({ event }: never) => userOf(event)?.role === 'clerk'],
])('tells states apart by a stored %s', async (_, actions, guard) => {
  const machine = createMachine({
    context: { kept: { type: '' } },
    initial: 'a',
    states: {
      a: { on: { GO: { actions, target: 'b' } } },
      b: { on: { GO: { guard, target: 'approved' } } },
      approved: {},
    },
  } as never);
  const options = { properties: never, outside: ['GO'], maxEvents: _ === 'delayed event' ? 1 : 2 };
  expect((await searchMachine(machine, { ...options, cases: { callers } })).verdict).toBe('violated');
  expect((await searchMachine(machine, options)).verdict).not.toBe('holds');
});

it('gives concurrent clients their callers', async () => {
  const adapter =
    (isAtomic: boolean): Adapter =>
    () => {
      let state = 'review';
      return {
        start() {},
        deadlineMs: 0,
        async send(event) {
          const wasOpen = state === 'review';
          await Promise.resolve();
          if (userOf(event)?.id !== 'bob' || !(isAtomic ? state === 'review' : wasOpen)) return 'refused';
          state = 'approved';
          return 'bob';
        },
        expectedResult: ({ event, accepted }) => (accepted ? userOf(event)?.id : 'refused'),
        observe: () => ({ state }),
      };
    };
  const options = { values: { callers }, clients: 3, runs: 15, length: 4 };
  expect((await explore(claim, { ...options, adapter: adapter(true) })).failures).toEqual([]);
  const { failure } = await explore(claim, { ...options, adapter: adapter(false) });
  const { race } = parseSavedRun(encodeSavedRun(savedRunOf({ ...ORIGIN, command: 'property' }, failure as never)));
  expect(race?.commands).toMatchObject([{ by: callers[1] }, { by: callers[1] }]);
});

it('reports an unreached boundary with the name of the imported function', async () => {
  const machine = claimWith(({ event }) => callerOf(event) !== 'nobody');
  const result = await explore(machine, { adapter: machineAdapter(machine), values: { callers }, runs: 3, seed: 1 });
  expect(result.unreachedBoundaries).toEqual([expect.stringMatching(/^callerOf\(event\) !== .nobody. is false/)]);
});
