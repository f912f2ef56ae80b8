/** @module-tag slow */
import { type CheckOptions, check, recheck } from '@synod/checker';
import {
  type Address,
  type CheckConfiguration,
  defineProtocol,
  defineSpecification,
  nextRandom,
  type Protocol,
  send,
} from '@synod/protocol';
import { encodeReplay, parseReplay, recordReplay, replay, simulate } from '@synod/simulator';
import { runSeeds } from '@synod/simulator/internal';
import { labOfCounterexample } from '@synod/workbench/labs/labs';
import {
  counterexampleFile,
  encodeCounterexample,
  parseCounterexample,
} from '@synod/workbench/saved-runs/counterexample-file';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, raise } from 'xstate';
import { describeCheckResult } from '../src/check/describe.ts';

// biome-ignore lint/suspicious/noExplicitAny: the machines are written as in a JavaScript module
type Any = any;

const role = (name: string, config: Any, more: Any = {}): Protocol =>
  defineProtocol({ name, machine: createMachine({ id: name, ...config }), messages: {}, ...more });

/** A specification in which `a@n1` gets one request. No member may reach the state `bad`. */
function specify(a: Protocol, b?: Protocol, to: Address = 'b@n2', more: Partial<CheckConfiguration> = {}) {
  const members = [{ address: 'a@n1', role: 'a' }, ...(b ? [{ address: to, role: 'b' }] : [])];
  const requests = ['go', '*'].some((type) => a.machine.events.includes(type))
    ? [{ to: 'a@n1', event: { type: 'go' } }]
    : [];
  const specification = defineSpecification({
    name: 'test',
    roles: { a, ...(b && { b }) },
    properties: [
      {
        name: 'Never bad',
        source: 'this test',
        kind: 'always',
        holds: (all: Any[]) => all.every(({ value }) => value !== 'bad'),
      },
    ],
    models: [{ name: 'once', configure: () => ({ members, requests, ...more }) }],
    simulations: [
      { name: 'once', configure: () => ({ members, requests: requests.map((each) => ({ ...each, atMs: 100 })) }) },
    ],
  } as Any);
  const [model] = specification.models as Any;
  const checked = (options?: CheckOptions) => check(model.configure(model.nodes.default), specification.roles, options);
  return {
    specification,
    checked,
    simulated: (strict = false) => simulate(specification, { seconds: 1, faults: [], strict }),
    /** Saves the first counterexample of a search, and repeats it. */
    repeated(options: CheckOptions) {
      const { properties } = checked(options);
      const about = { protocol: 'test', model: 'once', nodes: model.nodes.default, command: '' };
      const file = counterexampleFile(
        about,
        properties.find(({ verdict }) => verdict === 'violated') as Any,
        properties,
      );
      return labOfCounterexample(specification, parseCounterexample(JSON.parse(encodeCounterexample(file as Any))))
        .first.verdict;
    },
  };
}

const STRICT = 'Messages arrive as sent, and steps are pure';
const ping = (fields: v.ObjectEntries) => ({ Ping: v.object({ type: v.literal('Ping'), ...fields }) });
const sends = (fields: object, to: Address = 'b@n2') =>
  send(() => ({ to, message: { type: 'Ping', ...fields } }) as never);
const sender = (fields: object, to?: Address) => role('a', { on: { go: { actions: sends(fields, to) } } });
const receiver = (messages: object) =>
  role('b', { initial: 'waiting', states: { waiting: { on: { Ping: 'got' } }, got: {} } }, { messages });

describe('messages', () => {
  it.each([
    ['MESSAGE_INVALID', { op: 0 }, ping({ op: v.pipe(v.number(), v.minValue(1)) }), 'op: Invalid value'],
    ['MESSAGE_UNKNOWN', {}, {}, 'does not declare it'],
    ['NOT_SERIALISABLE', { votes: new Int8Array(1) }, ping({ votes: v.any() }), 'an instance of Int8Array'],
    ['NOT_SERIALISABLE', { when: /now/ }, ping({ when: v.any() }), 'an instance of RegExp'],
    ['MESSAGE_CHANGED', { extra: 1 }, ping({}), '"extra"'],
    ['MESSAGE_CHANGED', { op: undefined }, ping({ op: v.optional(v.number(), 1) }), '"op"'],
  ])('%s for %o is reported, and violates if it is refused or the check is strict', (code, fields, messages, cause) => {
    const { checked, simulated, repeated } = specify(sender(fields), receiver(messages));
    for (const { warnings } of [checked(), simulated()]) {
      expect(warnings).toEqual([{ code, subject: 'Ping from a to b', message: expect.stringContaining(cause) }]);
      expect(warnings?.[0]?.message).toContain('Ping from a@n1 to b@n2');
    }
    const refusals = code === 'MESSAGE_CHANGED' ? [] : [STRICT];
    const violated = checked().properties.filter(({ verdict }) => verdict === 'violated');
    expect(violated.map(({ name }) => name)).toEqual(refusals);
    expect(simulated().violations.map(({ property }) => property)).toEqual(refusals);
    expect(repeated({ strict: true })).toBe(`${STRICT} is violated.`);
    expect(simulated(true).violations).toMatchObject([{ property: STRICT, part: 'a@n1', atMs: 100 }]);
  });

  it('a valid message with an undefined field passes', () => {
    const { checked, simulated } = specify(sender({ op: undefined }), receiver(ping({})));
    expect([checked({ strict: true }).warnings, simulated(true).warnings]).toEqual([undefined, undefined]);
  });

  it('a message within one node needs no schema, and arrives', () => {
    const { checked, simulated } = specify(sender({ votes: new Set() }, 'b@n1'), receiver({}), 'b@n1');
    expect([checked().warnings, simulated().warnings]).toEqual([undefined, undefined]);
    expect(simulated().coverage.transitions.b?.missing).toEqual([]);
  });

  it('a message of the start violates strict in a run without steps', () => {
    const { checked, repeated } = specify(role('a', { entry: sends({}) }), receiver({}));
    expect(checked({ strict: true }).properties[1]).toMatchObject({ verdict: 'violated', trace: { steps: [] } });
    expect(repeated({ strict: true })).toBe(`${STRICT} is violated.`);
  });

  it('several seeds report a warning once, and a strict run replays', () => {
    const { specification } = specify(sender({}), receiver({}));
    const options = { seconds: 1, faults: [] };
    expect(runSeeds(specification, { from: 3, to: 5 }, options).warnings).toMatchObject([{ seed: 3 }]);
    const file = parseReplay(encodeReplay(recordReplay(specification, { ...options, strict: true })));
    expect(replay(specification, file)).toMatchObject({
      sameViolation: true,
      result: { violations: [{ property: STRICT }] },
    });
  });
});

describe('random numbers and time', () => {
  const coin = (guard: (context: Any, event: Any) => boolean) =>
    specify(
      role(
        'a',
        {
          context: ({ input }: Any) => ({ random: input.seed }),
          initial: 'ready',
          states: {
            ready: {
              on: {
                go: [{ guard: ({ context, event }: Any) => guard(context, event), target: 'bad' }, { target: 'good' }],
              },
            },
            good: {},
            bad: {},
          },
        },
        { needs: ['entropy', 'wall'] },
      ),
    );

  it.each<[string, Parameters<typeof coin>[0]]>([
    ['random', ({ random }) => nextRandom(random)[0] < 1e-6],
    ['random', ({ random }) => nextRandom(random)[0] > 1 - 1e-6],
    ['random', ({ random }) => nextRandom(nextRandom(random)[1])[0] < 1e-6],
    ['random', (_, { entropy }) => entropy.startsWith('0000')],
    ['time', (_, { at }) => at > 500],
    ['time', (_, { at }) => at > 100 && at < 200],
    ['time', (_, { wall }) => wall > Date.UTC(2020, 0)],
  ])('the fixed %s is reported, and further draws find a run that repeats: %s', (value, guard) => {
    const { checked, repeated } = coin(guard);
    const first = checked();
    expect(first).toMatchObject({ complete: true, draws: 1, fixed: [{ value, actor: 'a@n1', event: 'go' }] });
    expect(first.properties[0]?.verdict).toBe(value === 'time' ? 'unknown' : 'holds');
    expect(describeCheckResult(first)).toContain('Complete for 1 draw of the');
    expect(checked({ draws: 25 })).toMatchObject({ draws: 25, distinct: 50 });
    expect(repeated({ draws: 25 })).toBe('Never bad is violated.');
  });

  it('a kept counterexample has its draw, and strict', async () => {
    const options = { model: 'once', nodes: 1 };
    const { specification } = coin((_, { at }) => at > 500);
    expect((await recheck(specification, { ...options, property: 'Never bad', draw: 1 })).violation).toBeDefined();
    const lossy = specify(sender({}), receiver({})).specification;
    expect((await recheck(lossy, { ...options, property: STRICT })).violation).toContain(STRICT);
  });

  it('a number that only sets a delay is not reported', () => {
    const draw = assign(({ context }: Any) => ({ random: nextRandom(context.random)[1] }));
    const later = raise({ type: 'later' }, { id: 'later', delay: ({ context }: Any) => context.random % 100 });
    const context = ({ input }: Any) => ({ random: input.seed });
    const result = specify(role('a', { context, on: { go: { actions: [draw, later] } } })).checked({ draws: 5 });
    expect([result.fixed, result.distinct]).toEqual([undefined, 3]);
  });

  it('a start that depends on the seed is reported', () => {
    const { checked } = specify(role('a', { context: ({ input }: Any) => ({ side: input.seed % 2 }) }));
    expect(checked().fixed).toEqual([{ value: 'random', actor: 'a@n1' }]);
  });

  it.each([
    ['Math.random()', () => Math.random() < 0],
    ['Date.now()', () => Date.now() < 0],
    ['new Date()', () => new Date().getUTCFullYear() < 0],
    ['performance.now()', () => performance.now() < 0],
  ])('%s in a step is a warning', (call, guard) => {
    const { random } = Math;
    const { checked, simulated } = coin(guard);
    for (const { warnings } of [checked(), simulated()])
      expect(warnings).toMatchObject([{ code: 'STEP_IMPURE', message: expect.stringContaining(call) }]);
    expect(checked({ strict: true }).properties[1]?.verdict).toBe('violated');
    expect(simulated(true).violations).toHaveLength(1);
    expect(Math.random).toBe(random);
  });
});

it('the figures include a search that was given up', () => {
  // The two orders of the Set are equal by value, but `pick` tells them apart.
  const add = assign(({ context, event }: Any) => ({ seen: new Set([...context.seen, event.n]) }));
  const pick = assign(({ context }: Any) => ({ first: [...context.seen][0] }));
  const a = role('a', {
    context: { seen: new Set(), first: 0 },
    on: { add: { actions: add }, pick: { actions: pick } },
  });
  const requests = [{ type: 'add', n: 1 }, { type: 'add', n: 2 }, { type: 'pick' }].map((event) => ({
    to: 'a@n1',
    event,
  }));
  const result = specify(a, undefined, undefined, { requests } as Any).checked();
  expect(result).toMatchObject({ complete: true, restarts: 1 });
  // A single search would count one step for each state but the first, plus the few that lead to known states.
  expect(result.states).toBeGreaterThan(1.5 * result.distinct);
});

it('a simulation counts each kind of transition, also those of the start', () => {
  const a = role('a', {
    type: 'parallel',
    on: { raised: {} },
    states: {
      left: {
        initial: 'first',
        states: {
          first: { always: 'second' },
          second: { entry: raise({ type: 'begin' }), on: { begin: 'nested' } },
          nested: {
            initial: 'inner',
            states: { inner: { after: { 10: 'end' } }, end: { type: 'final' } },
            onDone: { target: 'last', actions: raise({ type: 'raised' }) },
          },
          last: { on: { '*': { guard: ({ event }: Any) => event.type === 'go', target: 'over' } } },
          over: {},
        },
      },
      right: { on: { go: {} } },
    },
  });
  const { taken, missing } = specify(a).simulated().coverage.transitions.a ?? {};
  expect([taken?.length, missing]).toEqual([7, []]);
});
