import { expect, it, vi } from 'vitest';
import { type AnyStateMachine, and, assign, createActor, createMachine, not, or, raise, stateIn } from 'xstate';
import { observeApp } from './support/observed-app.ts';

// biome-ignore lint/suspicious/noExplicitAny: the guards use their arguments in every way
type Any = any;

const USER = Object.freeze({ age: 7, tags: Object.freeze(['a']) });
const KNOWN = new WeakSet([USER]);
class Account {
  readonly #balance = 5;
  get balance() {
    return this.#balance;
  }
}

/** Runs a guard from its text, which no compiler rewrites. Returns the recorded result. */
function recorded(field: string) {
  const { guard } = new Function('USER', 'KNOWN', `'use strict'; return { ${field} }`)(USER, KNOWN);
  const context = { user: USER, same: USER, box: { n: 1 }, account: new Account() };
  const on = { GO: { guard: { type: 'guard', params: { least: 3, user: USER } } } };
  const { actor, last } = observeApp(createMachine({ context, on }, { guards: { guard } }));
  actor.send({ type: 'GO', key: 'user' });
  const [{ outcome, reads = [] } = {}] = last('transition').guards ?? [];
  return { outcome, paths: reads.map(({ path }) => path.join('.')).join(' ') };
}

it.each([
  ['c.user.age > p.least || c.box.n', 'context.user.age params.least'],
  ['c.user && c.user !== null && c.user?.age', 'context.user.age'],
  ['c[e.key].tags.length', 'event.key context.user.tags.length'],
  ['c.account.balance === 5', 'context.account.balance'],
  ['{ const { user: { age } } = c, box = c.box; return age > box.n }', 'context.user.age context.box.n'],
  ['c.user.age && c.user === USER', 'context.user'],
  ['c.same === p.user', 'context.same params.user'],
  ['KNOWN.has(c[e.key])', 'event.key context.user'],
  ['(c.user || 0) === USER && (1 && c.same) === USER', 'context.user context.same'],
  ['(c.box ? c.user : 0) === USER', 'context.box context.user'],
  ['structuredClone(c.user).age', 'context.user'],
  ['(c.user?.hasOwnProperty)("age")', 'context.user'],
  ['"age" in c.user && c.user instanceof Object', 'context.user'],
  ['{ const { user } = c; return ({ user }).user === USER }', 'context.user'],
  ['{ const { box, ...rest } = c; return rest.user === USER }', 'context'],
  ['{ let u; ({ user: u } = c); return u === USER }', 'context'],
  ['{ var u = c.user; var u = u.tags; return u === USER.tags }', 'context.user'],
  ['(() => c.user)() === USER', 'context.user'],
  ['(delete c.box?.n, !c.box.n)', 'context.box'],
  ['([c.box.n] = [2], c.box.n === 2)', 'context.box'],
  ['({ n: c.box.n } = { n: 2 }, c.box.n === 2)', 'context.box'],
  ['{ for (c.box.n of [2]); return c.box.n === 2 }', 'context.box'],
  ['eval("c.user") === USER', 'context event params'],
])('the guard %s is true, and reads %s', (body, paths) => {
  expect(recorded(`guard: ({ context: c, event: e }, p) => ${body}`)).toEqual({ outcome: true, paths });
});

it.each([
  ['guard(args) { return args.context.box.n }', 'context.box.n'],
  ['guard() { return arguments[0].context.user === USER }', 'context event params'],
  ['guard: (...all) => all[1].user === USER', 'context event params'],
  ['guard: (({ context }) => context.user === USER).bind()', 'context event params'],
])('%s is true, and reads %s', (field, paths) => {
  expect(recorded(field)).toEqual({ outcome: true, paths });
});

const results = ({ records }: ReturnType<typeof observeApp>) =>
  records.flatMap((record) =>
    record.type === 'transition' ? [record.guards?.map(({ condition, outcome }) => `${condition} ${outcome}`)] : [],
  );
const guards = { yes: () => true, no: () => false };

it('each microstep has its own guards, and the `always` guards that were false after it', () => {
  const states: Any = {
    a: { on: { GO: { guard: and([or(['no', 'inA']), not('no')]), target: 'b', actions: raise({ type: 'ON' }) } } },
    b: { always: [{ guard: 'no' }, { guard: 'yes', target: 'c' }] },
    c: { always: { guard: 'no' }, on: { ON: { guard: 'yes' } } },
  };
  const app = observeApp(createMachine({ initial: 'a', states }, { guards: { ...guards, inA: stateIn('a') } }));
  app.actor.send({ type: 'GO' });
  expect(results(app)).toEqual([
    ['no false', 'inA true', 'no false', '(no or inA) and not no true'],
    ['no false', 'yes true', 'no false'],
    ['yes true', 'no false'],
  ]);
});

it('the real result of an impure guard is recorded', () => {
  const once = vi.fn().mockReturnValueOnce(true);
  const app = observeApp(createMachine({ on: { GO: { guard: 'once' } } }, { guards: { once } }));
  for (const type of ['GO', 'GO']) app.actor.send({ type });
  expect(results(app)).toEqual([['once true'], ['once false']]);
  expect(once).toHaveBeenCalledTimes(2);
});

it('the guards of `can` and of other actors of the machine are not recorded, and its definition stays the same', () => {
  const actions = assign(({ self }: Any) => {
    createActor(machine).start().send({ type: 'ASK' });
    return { can: self.getSnapshot().can({ type: 'ASK' }) };
  });
  const config: Any = { on: { GO: { guard: 'yes', actions }, ASK: { guard: 'no' } }, always: { guard: not('yes') } };
  const machine: AnyStateMachine = createMachine(config, { guards });
  const before = JSON.stringify(machine);
  const app = observeApp(machine);
  app.actor.send({ type: 'GO' });
  expect(results(app)).toEqual([['yes true', 'yes true', 'not yes false']]);
  expect(JSON.stringify(machine)).toBe(before);
});

const broken = ({ context }: Any) => context.user.age;
it.each<Any>(['broken', { type: 'broken' }, broken, not('broken'), 'missing', { type: 'yes', params: broken }])(
  'the guard %o fails with the same error as without the inspector',
  (guard) => {
    for (const type of ['GO', 'NEXT']) {
      const states = { a: { on: { GO: { guard }, NEXT: 'b' } }, b: { always: { guard } } };
      const machine = createMachine({ initial: 'a', states }, { guards: { ...guards, broken } });
      const plain = createActor(machine).start();
      plain.subscribe({ error: () => {} });
      plain.send({ type });
      const { actor } = observeApp(machine);
      actor.send({ type });
      expect(plain.getSnapshot().error).toBeInstanceOf(Error);
      expect(actor.getSnapshot().error).toEqual(plain.getSnapshot().error);
    }
  },
);
