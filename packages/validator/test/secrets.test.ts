import {
  defineProtocol,
  defineSpecification,
  encodeRecording,
  type HostValues,
  type Protocol,
  rulesFor,
} from '@synod/protocol';
import {
  asReadFromFile,
  headerOf,
  judgeAsFile,
  judgeLive,
  SIMULATED_GUARANTEES,
  simulatedTrace,
  specificationOf,
} from '@synod/test-support/validator/simulated';
import { expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { openTrace } from '../src/index.ts';
import { judgeTraces } from '../src/trace/judge.ts';

const { types, act } = rulesFor<{
  context: { readonly woke: number };
  event: { readonly type: 'wake' } & HostValues;
  input: unknown;
  message: never;
  emitted: never;
}>();

const machine = setup({ types, actions: { note: act((_, { wall }) => ({ change: { woke: wall } })) } }).createMachine({
  context: { woke: 0 },
  initial: 'asleep',
  states: { asleep: { after: { 100: { target: 'asleep', reenter: true, actions: 'note' } } } },
});

/** With these, a list has one item more than a recording keeps. */
const OTHERS = Array.from({ length: 23 }, () => 'other');

const sleeper = (name: string, needs: NonNullable<Protocol['needs']>) =>
  defineProtocol({ name, machine, messages: {}, needs });

it('skips and reports an actor with secrets, but validates one that needs only the time of day', () => {
  const members = [
    { address: 'a@n1', role: 'open' },
    { address: 'b@n2', role: 'closed' },
  ] as const;
  const specification = defineSpecification({
    name: 'sleepers',
    roles: { open: sleeper('open', ['wall']), closed: sleeper('closed', ['entropy', 'wall']) },
    simulations: [{ name: 'night', configure: () => ({ members }) }],
  });
  const trace = simulatedTrace(specification, 1, 1);
  const lines = trace.map((record) => asReadFromFile(record));
  for (const { valid, summary } of [
    judgeLive(trace, specification, { transport: SIMULATED_GUARANTEES }),
    judgeAsFile(lines, specification, { transport: SIMULATED_GUARANTEES }),
  ]) {
    expect({ valid, ...summary }).toMatchObject({ valid: true, actors: ['a@n1'], withSecrets: ['b@n2'] });
    expect(summary.notJudged).toEqual([
      expect.stringMatching(/^b@n2: its steps from record \d+ on: the trace hides its secrets \(entropy\)$/),
    ]);
    expect(summary.steps).toBeGreaterThan(2);
  }
});

it('detects an altered delivery even if all actors have secrets', {
  tags: 'exhaustive',
}, async () => {
  const specification = await specificationOf('kerberos');
  const trace = simulatedTrace(specification, 1, 1).map((record) =>
    record.type === 'deliver' ? { ...record, message: 'KRB_ERROR' } : record,
  );
  expect(judgeLive(trace, specification, { transport: SIMULATED_GUARANTEES }).misfit?.code).toBe('MESSAGE_DIFFERS');
});

it('judgeTraces fails with NOTHING_JUDGED if every actor has redacted secrets', { tags: 'exhaustive' }, async () => {
  const specification = await specificationOf('kerberos');
  const lines = [
    JSON.stringify(headerOf({ transport: SIMULATED_GUARANTEES })),
    ...simulatedTrace(specification, 1, 1).map((record) => encodeRecording(record)),
  ];
  await expect(judgeTraces([await openTrace({ name: 'realm', lines })], specification)).rejects.toMatchObject({
    code: 'NOTHING_JUDGED',
    message: expect.stringContaining('The trace hides the secrets of its actors (as@kdc, client@c1, client@c2, …)'),
  });
});

it('validates a recording of 0.3.0, whose steps show credentials that are now hidden', () => {
  const form = setup({}).createMachine({
    context: {},
    after: { 100: { actions: assign({ pin: 12, body: 'cvc=1' }) } },
  });
  const specification = defineSpecification({
    name: 'forms',
    roles: { form: defineProtocol({ name: 'form', machine: form, messages: {} }) },
    simulations: [{ name: 'one', configure: () => ({ members: [{ address: 'a@n1', role: 'form' }] }) }],
  });
  const lines = simulatedTrace(specification, 1, 1).map((record) =>
    record.type === 'transition' ? record : asReadFromFile(record),
  );
  expect(JSON.stringify(lines)).toContain('cvc=1');
  expect(judgeAsFile(lines, specification, { transport: SIMULATED_GUARANTEES })).toMatchObject({
    valid: true,
    summary: { steps: 1 },
  });
});

it.each([
  ['whole', ['Cookie', 'sid=1'], ['Cookie', 'sid=1'], true],
  ['truncated after its name', ['Cookie', 'sid=1', ...OTHERS], ['… 1 more', 'sid=1', ...OTHERS], true],
  ['beside another header', ['Cookie', 'sid=1', 'Host', 'a'], ['Cookie', 'sid=1', 'Host', 'b'], false],
])('judges a recording of 0.5.0 that shows a cookie in a list, %s', (_, rawHeaders, recorded, valid) => {
  const form = setup({}).createMachine({ context: {}, after: { 100: { actions: assign({ rawHeaders }) } } });
  const specification = defineSpecification({
    name: 'forms',
    roles: { form: defineProtocol({ name: 'form', machine: form, messages: {} }) },
    simulations: [{ name: 'one', configure: () => ({ members: [{ address: 'a@n1', role: 'form' }] }) }],
  });
  const lines = simulatedTrace(specification, 1, 1).map((record) =>
    record.type === 'transition' ? { ...record, changed: { rawHeaders: recorded } } : asReadFromFile(record),
  );
  expect(judgeAsFile(lines, specification, { transport: SIMULATED_GUARANTEES }).valid).toBe(valid);
});
