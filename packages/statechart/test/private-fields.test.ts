import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  Actor,
  type AnyActorRef,
  type AnyActorScope,
  and,
  assign,
  cancel,
  createActor,
  emit,
  enqueueActions,
  fromTransition,
  type InspectionEvent,
  log,
  raise,
  sendTo,
  setup,
  spawnChild,
  stateIn,
  stopChild,
} from 'xstate';
import { hookActorConstructor } from '../src/actors/actor-hooks.ts';
import { isIdle } from '../src/actors/stand-ins.ts';
import { TreeSystem } from '../src/tree/system.ts';

// The undocumented XState fields that this package uses. If a new XState version fails here, update this package.
//
// The package also relies on these facts about XState 5.33. Check them for a new version too:
// - A pure step returns actions as data, with `params` resolved. A timer is `xstate.raise { event, id, delay }`, and
//   its cancellation is `xstate.cancel { sendId }`. An immediate `raise` is listed although the step has consumed it.
//   `emit` is `xstate.emit { event }`; `assign` is not listed. Interpret these actions; never call `exec`.
// - A `raise` whose delay is no number is immediate, and looks like one without a delay. So a tree computes
//   its delays itself.
// - `transition()` calls the context factory again with `input: undefined`, and swallows what it throws.
// - In a pure step, `sendTo(({ system }) => system.get('x'))` sends to the actor itself without a warning; a string
//   target outside of `snapshot.children` throws. Therefore protocols use no `sendTo`, `invoke`, `spawn` or actor
//   references.
// - Guards receive `{ context, event }` only. An error in a guard or `assign` is thrown by a pure step, and puts a live
//   actor into `status: 'error'`.
// - `SimulatedClock.increment(100)` fires a 10 ms heartbeat once, so Synod has its own virtual clocks.
// - A delayed `raise` without an id gets a random one. Session ids (`x:0`) are global to the process. `startedAt` is
//   `Date.now()`. None of them may reach a trace.
// - The timer of a numeric delay is called `xstate.after.10.…`: name every delay.
// - `_nodes` is in insertion order, and `always` follows it, so that a restored actor can differ from a live one. Sort
//   by document order where order matters.
// - `reenter: true` into a history child of a parallel root drops the root from `_nodes`. `value` is complete, because
//   XState adds missing ancestors and initial states to it.
// - A microstep finds its exit set with the old history, and its entry set with the new one. A microstep that records a
//   history always makes a new snapshot.
// - `options.maxIterations` is infinite by default: set it.
// - An imported `emit`, `assign` or `raise` narrows `event` inside `on.X`; the `emit` of `setup()` does not.
// - An `inspect` function that does nothing still slows an actor: attach it only while somebody watches.
//   `@xstate.microstep` (with `_transitions`) and `@xstate.action` carry what the public inspectors leave out.

interface PrivateField {
  readonly name: string;
  readonly of: string;
  readonly need: string;
  /** Asserts that the installed XState has the field with the expected behaviour. */
  check(): void;
}

const child = fromTransition((heard: string[], event) => [...heard, event.type], []);

const door = setup({ actors: { child }, delays: { patience: 60_000 } }).createMachine({
  id: 'door',
  initial: 'open',
  invoke: { id: 'bell', src: 'child' },
  states: {
    open: { after: { patience: 'shut' }, on: { PUSH: { target: 'shut', actions: sendTo('bell', { type: 'RING' }) } } },
    shut: { entry: () => {} },
  },
});

/** Starts the door machine with an inspector, and returns it with its child. */
function started(inspect: (event: InspectionEvent) => void = () => {}) {
  const actor = createActor(door, { inspect, clock: { setTimeout: () => 0, clearTimeout: () => {} } }).start();
  return { actor, bell: actor.getSnapshot().children.bell as AnyActorRef };
}

/** The scope that XState hands to the logic of an actor. */
function scopeOf(): AnyActorScope {
  let given: AnyActorScope | undefined;
  createActor({
    ...child,
    getInitialSnapshot: (scope, input) => {
      given = scope;
      return child.getInitialSnapshot(scope, input);
    },
  });
  return given as AnyActorScope;
}

const FIELDS: readonly PrivateField[] = [
  {
    name: '_nodes',
    of: 'a snapshot',
    need: 'the active states',
    check: () =>
      expect((started().actor.getSnapshot() as unknown as { _nodes: object[] })._nodes).toEqual([
        door.root,
        door.root.states.open,
      ]),
  },
  {
    name: '_parent',
    of: 'an actor',
    need: 'the path of an actor, and the parent to notify',
    check: () => {
      const { actor, bell } = started();
      expect(bell._parent).toBe(actor);
      expect(actor._parent).toBeUndefined();
    },
  },
  ...['_initState', '_snapshot'].map((name) => ({
    name,
    of: 'an actor',
    need: 'replacing its initial snapshot',
    check: () => {
      const snapshot = { status: 'active', output: undefined, error: undefined, context: 'given' };
      const actor = createActor(child, {
        systemId: 'bell',
        inspect: ({ type, actorRef }) => {
          if (type === '@xstate.actor')
            Object.assign(actorRef, { _initState: () => Object.assign(actorRef, { _snapshot: snapshot }) });
        },
      });
      expect(actor.getSnapshot()).toBe(snapshot);
    },
  })),
  {
    name: '_send',
    of: 'an actor',
    need: 'events from other actors',
    check: () => {
      const { actor, bell } = started();
      const heard: unknown[] = [];
      Object.assign(bell, { _send: (event: unknown) => heard.push(event) });
      actor.send({ type: 'PUSH' });
      expect(heard).toEqual([{ type: 'RING' }]);
    },
  },
  ...['_bookId', '_clock', '_logger', '_relay', '_sendInspectionEvent', '_set', '_unregister'].map((name) => ({
    name,
    of: 'an actor system',
    need: "running XState's own actions and logic in a tree",
    check: () => {
      const tree = new TreeSystem({} as never, {} as never);
      const { _register, _snapshot, start, ...system } = Object(started().actor.system);
      expect(system).toHaveProperty(name);
      expect(Object.keys(system).filter((key) => !(key in tree))).toEqual([]);
    },
  })),
  {
    name: '_sendInspectionEvent',
    of: "the code of an actor's constructor",
    need: 'finding every actor of an app',
    check: () => expect(hookActorConstructor(String(Actor), 'hook').match(/hook\(this\)/g)).toHaveLength(1),
  },
  ...['_active', '_current'].map((name) => ({
    name,
    of: "an actor's mailbox",
    need: 'whether the actor is in a step',
    check: () => {
      const actor = createActor(child);
      const inSteps: boolean[] = [];
      actor.subscribe(() => inSteps.push(isIdle(actor)));
      actor.start().send({ type: 'RING' });
      expect([...inSteps, isIdle(actor)]).toEqual([false, false, true]);
    },
  })),
  {
    name: '_scheduledEvents',
    of: 'a system snapshot',
    need: 'the timers that run',
    check: () => {
      const { actor } = started();
      const id = 'xstate.after.patience.door.open';
      expect(Object.values(actor.system.getSnapshot()._scheduledEvents)).toEqual([
        { id, source: actor, target: actor, event: { type: id }, delay: 60_000, startedAt: expect.any(Number) },
      ]);
    },
  },
  {
    name: '_transitions',
    of: 'an @xstate.microstep',
    need: 'which transitions were taken',
    check: () => {
      const taken: unknown[] = [];
      const { actor } = started((event) => {
        if (event.type === '@xstate.microstep') taken.push(...event._transitions);
      });
      actor.send({ type: 'PUSH' });
      expect(taken.at(-1)).toBe(door.root.states.open?.transitions.get('PUSH')?.[0]);
    },
  },
  {
    name: 'actionExecutor',
    of: 'the scope of an actor',
    need: 'receiving actions as data',
    check: () => {
      const scope = scopeOf();
      const called: object[] = [];
      const before = started().actor.getSnapshot();
      door.transition(before, { type: 'PUSH' }, { ...scope, actionExecutor: (action) => called.push(action) });
      expect(called).toMatchObject([
        { type: 'xstate.cancel', params: { sendId: 'xstate.after.patience.door.open' } },
        { type: 'xstate.sendTo', params: { to: before.children.bell, event: { type: 'RING' } } },
        { type: 'entry', params: undefined, exec: expect.any(Function) },
      ]);
      expect(Object.keys(scope).sort().join()).toBe(
        'actionExecutor,defer,emit,id,logger,self,sessionId,stopChild,system',
      );
    },
  },
  ...(
    [
      ['resolve', 'what they do to the snapshot is done in a step', [assign({}), enqueueActions(() => {})]],
      [
        'execute',
        'what they do beside is left to a live actor',
        [cancel(''), emit({ type: '' }), log(), raise({ type: '' }), spawnChild('child'), stopChild('')],
      ],
      ['retryResolve', 'an event may be for an actor that is invoked only later', [sendTo('', { type: '' })]],
    ] as const
  ).map(([name, need, actions]) => ({
    name,
    of: "XState's own actions",
    need,
    check: () => {
      for (const action of actions)
        expect({ ...action }).toMatchObject({ resolve: expect.any(Function), [name]: expect.any(Function) });
    },
  })),
  {
    name: 'check',
    of: "XState's own guards",
    need: 'evaluating them on a snapshot',
    check: () => {
      const inOpen = stateIn('open') as unknown as { check(snapshot: object, args: object, guard: object): boolean };
      expect(inOpen.check(started().actor.getSnapshot(), {}, { stateValue: 'open' })).toBe(true);
    },
  },
  {
    name: 'guards',
    of: 'and(), or() and not()',
    need: 'reporting each condition separately',
    check: () =>
      expect({ ...and(['isOpen', 'isDay']) }).toMatchObject({
        guards: ['isOpen', 'isDay'],
        check: expect.any(Function),
      }),
  },
];

describe('undocumented XState fields', () => {
  for (const { name, of, need, check } of FIELDS) it(`${name} of ${of}: ${need}`, check);
});

describe('no other package reads undocumented XState fields', () => {
  /** These names are too common to search for. */
  const common = ['resolve', 'execute', 'check', 'guards'];
  const names = [...new Set(FIELDS.map(({ name }) => name))].filter((name) => !common.includes(name));
  const pattern = new RegExp(`\\b(${names.join('|')})\\b`);
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  const packages = readdirSync(join(root, 'packages')).filter(
    (name) => name !== 'statechart' && existsSync(join(root, 'packages', name, 'package.json')),
  );
  const workspaces = ['machines', 'runtime', 'inspector', ...packages.map((name) => join('packages', name))];

  it.each(workspaces)('%s', (workspace) => {
    const sources = ['src', 'page', 'widgets', 'elements']
      .map((folder) => join(root, workspace, folder))
      .filter(existsSync)
      .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)))
      .filter((file) => /\.tsx?$/.test(file) && !/[\\/]test[\\/]/.test(file));
    expect(sources.length).toBeGreaterThan(0);
    const readers = sources.filter((file) => pattern.test(readFileSync(file, 'utf8')));
    expect(readers, 'give them a function of @synod/statechart').toEqual([]);
  });
});
