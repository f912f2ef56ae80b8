import { describe, expect, it, vi } from 'vitest';
import {
  type AnyActorLogic,
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  enqueueActions,
  fromCallback,
  fromPromise,
  raise,
  StateMachine,
  sendParent,
  setup,
} from 'xstate';
import { saveActor } from '../src/hosting.ts';
import { createPureMachine, GuardRecorder } from '../src/internal.ts';
import { start } from './compile/hosted.ts';

/** The functions of a machine that a host would have to replace in order to see XState's steps. */
function functionsOf(machine: AnyStateMachine): unknown[] {
  const transitions = [...machine.root.transitions.values()].flat();
  const actions = transitions.flatMap((each) => each.actions).flatMap((action) => Object.values(action));
  return [...Object.values(machine), ...transitions.map(({ guard }) => guard), ...actions];
}

it('a host replaces no function of the machine, even while its guards are traced', () => {
  const seen: unknown[][] = [];
  const look = () => seen.push(functionsOf(machine)) > 0;
  const actions = [assign({ n: 1 }), raise({ type: 'LATER' }, { delay: 5 }), enqueueActions(() => void look())];
  const machine: AnyStateMachine = createMachine({ context: { n: 0 }, on: { GO: { guard: look, actions } } } as never);
  const before = functionsOf(machine);
  const actor = start(machine);
  const recorder = new GuardRecorder(machine, actor.root, { fail: expect.unreachable });
  actor.send({ type: 'GO' });
  recorder.stop();
  expect([actor.snapshot.context, actor.timers.length]).toEqual([{ n: 1 }, 1]);
  expect([...seen, functionsOf(machine)]).toEqual([before, before, before]);
});

it('the tools and the hosts run the actions of a start in the order of XState', () => {
  const order: string[] = [];
  const note = (_: unknown, name: unknown) => void order.push(name as string);
  const entry = (params: string) => ({ type: 'note', params });
  const child = createMachine({ entry: entry('child') }, { actions: { note } });
  const machine = createMachine(
    { entry: entry('parent'), invoke: { src: 'child' } },
    { actions: { note }, actors: { child } },
  );
  createActor(machine).start();
  const expected = order.splice(0);
  expect(expected).toHaveLength(2);
  start(machine);
  expect(order).toEqual(expected);
  const { actions } = createPureMachine(machine).start(undefined);
  expect(actions.map(({ params }) => params)).toEqual(expected);
});

describe('what only the tools want stays out of a host', () => {
  it('a step sees the real clock and real random numbers', () => {
    const machine = createMachine({
      context: {},
      on: { GO: { actions: assign(() => ({ at: Date.now(), drawn: Math.random() })) } },
    });
    const before = Date.now();
    const [first, second] = [start(machine), start(machine)].map((actor) => {
      actor.send({ type: 'GO' });
      return actor.snapshot.context;
    });
    expect(first.at).toBeGreaterThanOrEqual(before);
    expect(first.drawn).not.toBe(second.drawn);
  });

  it('a step that throws is taken once, and a missing logic has no stand-in', () => {
    const guard = vi.fn(() => JSON.parse(''));
    const spawn = assign(({ spawn }) => ({ child: spawn('missing') }));
    const actor = start(createMachine({ context: {}, on: { ASK: { guard }, SPAWN: { actions: spawn } } } as never));
    const step = actor.send({ type: 'ASK' });
    expect([String(step.failure?.error), guard.mock.calls.length]).toEqual([expect.stringContaining('guard'), 1]);
    actor.undo(step);
    expect(String(actor.send({ type: 'SPAWN' }).failure?.error)).toContain("'missing' not implemented");
  });
});

it('a step uses the implementations that the machine has at that time', () => {
  const real = vi.fn();
  const mock = vi.fn();
  const machine = setup({ actions: { mail: real }, guards: { may: () => true } }).createMachine({
    on: { GO: { guard: 'may', actions: 'mail' } },
  });
  const actor = start(machine);
  const go = () => actor.runEffects(actor.send({ type: 'GO' }));
  go();
  machine.implementations.actions.mail = mock;
  go();
  machine.implementations.guards.may = () => false;
  go();
  expect([real.mock.calls.length, mock.mock.calls.length]).toEqual([1, 1]);
});

it('an inspector of a machine does not change what a host refuses', () => {
  const machine = createMachine({ on: { ASK: { guard: (async () => false) as never } } });
  new GuardRecorder(machine, createActor(machine), { fail: expect.unreachable }).stop();
  expect(String(start(machine).send({ type: 'ASK' }).failure?.error)).toContain('returns a promise');
});

it('self.stop() does not end a stored machine', () => {
  const actions = [({ self }: { self: { stop(): void } }) => self.stop()];
  const actor = start(createMachine({ context: {}, on: { STOP: { actions }, SET: { actions: assign({ n: 1 }) } } }));
  actor.runEffects(actor.send({ type: 'STOP' }));
  actor.send({ type: 'SET' });
  expect([actor.snapshot.status, actor.snapshot.context]).toEqual(['active', { n: 1 }]);
});

it('a mistake in a state that is never entered does no harm, as under XState', () => {
  const machine = createMachine({
    initial: 'a',
    states: { a: { on: { GO: 'b', BREAK: 'broken' } }, b: {}, broken: { initial: 'nowhere', states: { c: {} } } },
  });
  const actor = start(machine);
  const step = actor.send({ type: 'BREAK' });
  expect(String(step.failure?.error)).toContain('nowhere');
  actor.undo(step);
  actor.send({ type: 'GO' });
  expect(actor.snapshot.value).toBe('b');
});

describe("the app's own logic around a machine", () => {
  const parentOf = (child: AnyActorLogic) =>
    setup({ actors: { child } }).createMachine({ invoke: { id: 'child', src: 'child' }, on: { HELLO: {} } });

  it('gets each event, and the host still refuses a guard that returns a promise', () => {
    const machine = createMachine({ on: { OK: {}, ASK: { guard: (async () => false) as never } } });
    const types: string[] = [];
    const transition: typeof machine.transition = (snapshot, event, scope) => {
      types.push(event.type);
      return machine.transition(snapshot, event, scope);
    };
    const own = machine.transition;
    const actor = start(parentOf({ ...machine, transition } as never));
    expect(actor.send({ type: 'OK' }, ['child']).failure).toBeUndefined();
    expect(String(actor.send({ type: 'ASK' }, ['child']).failure?.error)).toContain('returns a promise');
    expect([types, machine.transition]).toEqual([['OK', 'ASK'], own]);
  });

  it.each(['replaced', 'overridden'])('is called if the function of the machine is %s', (how) => {
    const config = { initial: 'open', states: { open: { on: { REFUND: 'refunded' } }, refunded: {} } };
    const types: string[] = [];
    const block = (snapshot: never, { type }: { type: string }) => types.push(type) && snapshot;
    class Audited extends (StateMachine as new (config: object) => object) {}
    Object.assign(Audited.prototype, { transition: block });
    const machine = (how === 'replaced' ? createMachine(config) : new Audited(config)) as AnyStateMachine;
    start(machine);
    if (how === 'replaced') machine.transition = block as never;
    const actor = start(machine);
    actor.send({ type: 'REFUND' });
    expect([actor.snapshot.value, types]).toEqual(['open', ['REFUND']]);
  });

  it("has its children's effects held back and undone, even if XState creates those children", () => {
    const call = vi.fn(() => new Promise(() => {}));
    const machine = setup({ actors: { work: fromPromise(call) } }).createMachine({
      initial: 'idle',
      states: {
        idle: { on: { GO: 'busy' } },
        busy: { entry: sendParent({ type: 'HELLO' }), invoke: { id: 'work', src: 'work' } },
      },
    });
    const { config, transition, getInitialSnapshot, getPersistedSnapshot } = machine;
    const actor = start(parentOf({ config, transition, getInitialSnapshot, getPersistedSnapshot } as never));
    actor.undo(actor.send({ type: 'GO' }, ['child']));
    expect(actor.living.size).toBe(2);
    const step = actor.send({ type: 'GO' }, ['child']);
    expect(saveActor('a', actor).snapshot.children.child?.snapshot.children.work?.src).toBe('work');
    expect([step.deliveries, call.mock.calls.length]).toEqual([2, 0]);
    actor.runEffects(step);
    expect(call).toHaveBeenCalledOnce();
  });
});

it("an actor has the members of XState's actors, also as loose functions", () => {
  const heard: unknown[] = [];
  const probe = fromCallback(({ self, system: { get }, sendBack }) => {
    const parent = self._parent as ReturnType<typeof createActor<AnyStateMachine>>;
    const { send } = parent;
    parent.select(({ context }) => context.n).subscribe((n) => heard.push(n));
    parent.on('*', ({ type }) => heard.push(type));
    heard.push(
      get('probe') === self,
      JSON.stringify(self),
      Object(parent.getPersistedSnapshot()).children.probe.systemId,
    );
    heard.push(typeof parent.clock.setTimeout);
    send({ type: 'ADD' });
    sendBack({ type: 'TELL' });
  });
  const machine = setup({ actors: { probe } }).createMachine({
    context: { n: 0 },
    invoke: { id: 'probe', systemId: 'probe', src: 'probe' },
    on: {
      ADD: { actions: assign({ n: 1 }) },
      TELL: { actions: enqueueActions(({ enqueue }) => enqueue.emit({ type: 'told' })) },
    },
  });
  createActor(machine).start();
  const expected = heard.splice(0);
  start(machine);
  expect(heard).toEqual(expected);
  expect(heard).toHaveLength(6);
});
