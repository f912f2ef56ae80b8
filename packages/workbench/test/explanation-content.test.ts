/** @module-tag slow */

import { check } from '@synod/checker';
import { describeUserCause, withUserCause } from '@synod/files/internal/modules';
import {
  address,
  defineProtocol,
  defineSpecification,
  type NodeView,
  type Property,
  rulesFor,
  Sequence,
} from '@synod/protocol';
import { redactValue } from '@synod/protocol/internal/secrets';
import { spaceTime } from '@synod/trace';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { withDefaultEvidence } from '../src/diagnosis/app-evidence.ts';
import { describeDifferences } from '../src/diagnosis/values.ts';
import { narrateRun, narrateSimulation } from '../src/labs/explain.ts';
import { labOfCounterexample } from '../src/labs/labs.ts';
import {
  counterexampleFile,
  encodeCounterexample,
  parseCounterexample,
} from '../src/saved-runs/counterexample-file.ts';

const A = address('peer', 'a');
const B = address('peer', 'b');
const login = (password: string) => ({ password, db: `postgres://u:${password}@db/x` });
type Context = ReturnType<typeof login>;
type Login = { readonly type: 'Login'; readonly password: string };

const { types, act } = rulesFor<{
  context: Context;
  event: Login | { readonly type: 'start' };
  input: object;
  message: Login;
  emitted: never;
}>();

/** After a timeout, `a` changes its password and sends it to `b`. */
function specify(
  property: object,
  { accepts = (): boolean => true, crashes = 0, drops = 0, durable = [] as (keyof Context)[] } = {},
) {
  const machine = setup({
    types,
    guards: { isWelcome: accepts, isClosing: () => false },
    actions: {
      logIn: act(() => ({ change: login('SEK2'), send: { to: B, message: { type: 'Login', password: 'SEK2' } } })),
    },
  }).createMachine({
    id: 'peer',
    context: login('SEK1'),
    initial: 'idle',
    states: {
      idle: {
        always: { guard: 'isClosing', target: 'sent' },
        on: { start: 'waiting', Login: { guard: 'isWelcome', target: 'open' } },
      },
      waiting: { after: { 500: { target: 'sent', actions: 'logIn' } } },
      sent: {},
      open: {},
    },
  });
  const messages = { Login: v.strictObject({ type: v.literal('Login'), password: v.string() }) };
  const members = [A, B].map((each) => ({ address: each, role: 'peer' }));
  const start = { to: A, event: { type: 'start' } };
  const requests = [start, { to: B, event: { type: 'unhandled' } }];
  const nodes = { default: 2, min: 2, max: 2 };
  return defineSpecification({
    name: 'login',
    roles: { peer: defineProtocol({ name: 'peer', machine, messages, durable }) },
    properties: [{ name: 'P', source: 'a test', kind: 'always', ...property } as Property],
    models: [
      { name: 'm', about: 'One login.', nodes, configure: () => ({ members, requests, faults: { crashes, drops } }) },
    ],
    simulations: [
      { name: 's', about: 'One login.', configure: () => ({ members, requests: [{ ...start, atMs: 10 }] }) },
    ],
  });
}

function explain(...given: Parameters<typeof specify>) {
  const specification = specify(...given);
  const all = specification.models.flatMap(({ configure }) => check(configure(2), specification.roles).properties);
  const violated = all.find(({ verdict }) => verdict === 'violated') ?? expect.unreachable('no violation');
  const origin = { protocol: 'login', model: 'm', nodes: 2, command: '' };
  const saved = encodeCounterexample(counterexampleFile(origin, violated, all) ?? expect.unreachable('no run'));
  const open = (text: string) => labOfCounterexample(specification, parseCounterexample(JSON.parse(text)));
  const lab = open(saved);
  return { saved, open, lab, why: narrateRun(lab.first.records, 'step', lab.first.verdicts).explanation?.join('\n') };
}

const contextOf = (view?: NodeView) => view?.context as Context;
const isClosed = ([, b]: NodeView[]) => b?.value !== 'open';

it('opens the counterexample of a property that names no source, as JavaScript allows', () => {
  const { saved, why } = explain({ holds: isClosed, source: undefined });
  expect(JSON.parse(saved).tracks[0]).not.toHaveProperty('source');
  expect(why).toMatch(/open/);
});

describe('credentials that no protocol declares', () => {
  const holds = (all: NodeView[]) => isClosed(all) || !contextOf(all[0]).db || contextOf(all[0]).password === 'SEK1';
  const evidence = ([a]: NodeView[]) => ({
    summary: `It uses ${contextOf(a).db}.`,
    facts: [{ label: contextOf(a).db, value: contextOf(a) }],
    waits: [{ actor: A, on: B, reason: contextOf(a).db }],
  });

  it.for([{ holds }, { holds, evidence }])(
    'are in no explanation, diagram, lab, graph or file (%#)',
    async (property) => {
      const { why, lab, saved } = explain(property);
      const { records, verdicts, ends } = lab.first;
      const choices = await Promise.all(ends.map((end) => lab.choices(lab.first, end)));
      for (const shown of [why, verdicts, spaceTime(records, { width: 400 }), choices, await lab.graph(100), saved]) {
        expect(JSON.stringify(shown)).not.toContain('SEK');
        expect(JSON.stringify(shown)).toContain('(secret)');
      }
    },
  );

  it('are hidden in the causes of an error', () => {
    const error = new Error(login('SEK').db, { cause: { password: 'SEK' } });
    for (const text of [describeUserCause(error), String(withUserCause(error))]) {
      expect(text).toContain(login('(secret)').db);
      expect(text).not.toContain('SEK');
    }
  });

  it('are compared before they are hidden', () => {
    const isKept = (old: NodeView, now: NodeView) => contextOf(old).password === contextOf(now).password;
    expect(explain({ kind: 'step', holds: isKept }).why).toContain(
      'a changes password from (secret) to (another secret)',
    );
    const log = (secret: string) => Sequence.from([{ pin: 'same', secret }], 7);
    expect(describeDifferences('log', log('x'), log('y'), (value) => redactValue(value))).toEqual([
      { label: 'log[7].secret', one: '(secret)', other: '(another secret)' },
    ]);
  });

  it('are hidden in collections, keys, errors and URLs', () => {
    const { db } = login('SEK');
    const shown = login('(secret)').db;
    expect(
      redactValue([new Map([[db, 1]]), new Set([db]), [['cookie', 'SEK']], new URL(db), new Error(db), { token: 7 }]),
    ).toEqual([
      new Map([[`${shown} #1`, 1]]),
      [shown],
      [['cookie', '(secret)']],
      shown,
      new Error(shown),
      { token: 7 },
    ]);
  });

  it('are hidden in the values that a property of an app read', () => {
    const context = { ...login('SEK'), credentials: { user: 'SEK' } };
    const reads = ({ context: c }: { context: typeof context }) => !(c.password && c.db && c.credentials.user);
    const [property] = withDefaultEvidence([{ name: 'P', kind: 'always', holds: reads }]);
    const text = Reflect.apply(property?.evidence ?? expect.unreachable(), undefined, [{ context }]);
    expect(text).toContain('context.password is (secret)');
    expect(text).not.toContain('SEK');
  });

  it('may be in the steps of a file from an earlier release', () => {
    const { saved, open, lab } = explain({ holds });
    const old = saved.replace('{password:(secret)}', '{password:SEK2}');
    expect(old).toContain('SEK2');
    expect(open(old).first.records).toEqual(lab.first.records);
  });
});

describe('the steps that matter', () => {
  it.for([{ durable: [] }, { durable: ['db'] }] as const)(
    'include the sending step in a simulation: %j',
    ({ durable }) => {
      const specification = specify({ holds: isClosed }, { durable: [...durable] });
      const { explanation } = narrateSimulation(specification, { seed: 1, seconds: 2, faults: [] });
      expect(explanation?.join('\n')).toMatch(/steps that matter:.* a goes to sent[^\n]* after 500/s);
    },
  );

  it('of a stuck run include a refused message, and no request without effect', () => {
    const { why } = explain(
      { kind: 'eventually', holds: (all: NodeView[]) => !isClosed(all) },
      { accepts: () => false },
    );
    expect(why).toContain('b receives Login from a, but the guard “isWelcome” refuses it.');
    expect(why).not.toContain('receives unhandled');
  });
});

describe('a failed step', () => {
  const accepts = () => {
    throw new Error(login('SEK').db);
  };

  it('is listed with its error, after the step that sent its message', () => {
    const property = { holds: () => true };
    const { explanation } = narrateSimulation(specify(property, { accepts }), { seed: 1, seconds: 2, faults: [] });
    for (const why of [explain(property, { accepts }).why, explanation?.join('\n')]) {
      expect(why).toMatch(/steps that matter:.* a goes to sent.* b receives Login from a and fails with ".*postgres/s);
      expect(why).not.toContain('SEK');
    }
  });
});

describe('a goal that is not reached', () => {
  it('lists only the actor that it reads, and the step that sent a lost message', () => {
    const { why } = explain({ kind: 'eventually', holds: (all: NodeView[]) => !isClosed(all) }, { drops: 1 });
    expect(why).toContain('P is violated. b has state idle.');
    expect(why).toMatch(/steps that matter:.* a goes to sent.* is lost/s);
  });

  it('lists all actors that it is about, though it stops reading at the first', () => {
    const holds = (all: NodeView[]) => all.every(({ value }) => value === 'done');
    expect(explain({ kind: 'eventually', holds }).why).toContain('a has state sent; b has state open.');
  });
});

describe('a restart in a model', () => {
  const property = { holds: ([a, b]: NodeView[]) => !(a?.up && a.value === 'idle' && b?.value === 'open') };

  it('mentions the disk only if it held state', () => {
    expect(explain(property, { crashes: 1 }).why).toContain('started again in state idle.');
    expect(explain(property, { crashes: 1, durable: ['db'] }).why).toContain('with the state from its disk');
  });

  it('opens from a file of an earlier release, which marks every restart as recovered', () => {
    const { saved, open, lab } = explain(property, { crashes: 1 });
    const old = saved.replace(/(.*)"recovered":false/s, '$1"recovered":true');
    expect(old).not.toBe(saved);
    expect(open(old).first.records).toEqual(lab.first.records);
  });
});
