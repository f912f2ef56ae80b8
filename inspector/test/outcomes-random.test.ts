/** @module-tag slow */

import { SEED } from '@synod/test-support/few';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import {
  type AnyMachineSnapshot,
  assign,
  createActor,
  createMachine,
  fromCallback,
  type MachineContext,
  raise,
} from 'xstate';
import { actionsOf } from '../src/model/app/actions.ts';
import { outcomeOf } from '../src/model/app/outcome.ts';
import { listedEvents } from './support/app-log.ts';
import { observeApp } from './support/observed-app.ts';

const EVENTS = ['A', 'B', 'C', 'D'];

/** A nested machine whose states share three keys. Its `assign` actions, unreported by XState, write to `seen`. */
function randomMachine(seed: number) {
  const numbers = fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 1_000 });
  const below = (count: number) => (numbers.pop() ?? 0) % count;
  const grow = (path: string, depth: number): string[] => {
    const keys = depth === 0 || (depth < 3 && below(3) === 0) ? ['a', 'b', 'c'].slice(below(2)) : [];
    return [path, ...keys.flatMap((key) => grow(`${path}.${key}`, depth + 1))];
  };
  const ids = grow('m', 0);
  const seen = { actions: [] as string[], hasRefused: false };
  const actions: Record<string, unknown> = { again: raise({ type: 'B' }) };
  const action = (name: string, step = 0) => {
    actions[name] = assign(({ context }) => {
      seen.actions.push(name);
      return step ? { count: context.count + (name.startsWith('always') && !isDue({ context }) ? 0 : step) } : {};
    });
    return name;
  };
  const refuse = () => {
    seen.hasRefused = true;
    return false;
  };
  // An eventless transition raises the count, so that a chain of them ends.
  const isDue = ({ context }: { context: MachineContext }) => context.count % 3 > 0;
  const target = (source: string) => {
    const id = ids[1 + below(ids.length - 1)] ?? '';
    // A history state is entered only from outside its parent. From inside, XState can leave two siblings active.
    return !source.startsWith(id.slice(0, -2)) && below(4) === 0 ? `#${id.slice(0, -1)}h` : `#${id}`;
  };
  const transition = (id: string, type: string) => ({
    ...(below(4) > 0 && { target: target(id), reenter: below(4) === 0 }),
    ...(below(5) === 0 && { guard: refuse }),
    actions: below(8) === 0 ? [] : [action(`${type} in ${id}`, below(2)), ...(type === 'A' ? ['again'] : [])],
  });
  const state = (id: string, isRegion = false): object => {
    const children = ids.filter((each) => each.slice(0, -2) === id);
    const common = { id, entry: action(`enter ${id}`), exit: action(`exit ${id}`) };
    if (children.length === 0 && !isRegion && id.endsWith('c') && below(3) === 0) return { ...common, type: 'final' };
    const isParallel = below(4) === 0;
    const isInner = children.length > 0 && id !== 'm';
    const history = isInner && { h: { id: `${id}.h`, type: 'history', history: below(2) ? 'deep' : 'shallow' } };
    return {
      ...common,
      ...(below(5) === 0 && { invoke: { src: fromCallback(() => {}) } }),
      ...(isInner && { onDone: { actions: action(`done in ${id}`) } }),
      ...(children.length > 0 && (isParallel ? { type: 'parallel' } : { initial: 'b' })),
      ...(below(5) === 0 && { always: { guard: isDue, target: target(id), actions: action(`always in ${id}`, 1) } }),
      on: Object.fromEntries(EVENTS.filter(() => below(3) === 0).map((type) => [type, transition(id, type)])),
      states: { ...Object.fromEntries(children.map((child) => [child.at(-1), state(child, isParallel)])), ...history },
    };
  };
  const machine = createMachine({ ...state('m'), context: { count: 0 } }, { actions: actions as never });
  return { machine, ids, seen, types: Array.from({ length: 12 }, () => EVENTS[below(4)] as string) };
}

const leavesOf = ({ _nodes }: AnyMachineSnapshot) =>
  _nodes.filter(({ type }) => type === 'atomic' || type === 'final').map(({ id }) => id);

/** What XState does with each event, without the inspector. */
function realSteps({ machine, ids, seen, types }: ReturnType<typeof randomMachine>) {
  const actor = createActor(machine).start();
  return types.map((type) => {
    Object.assign(seen, { actions: [], hasRefused: false });
    const before = actor.getSnapshot();
    const exited = new Set<string>();
    const entered = new Set<string>();
    let leaves = leavesOf(before);
    let isTaken = false;
    const subscription = actor.system.inspect((event) => {
      if (event.type !== '@xstate.microstep') return;
      const next = leavesOf(event.snapshot as AnyMachineSnapshot);
      for (const id of leaves) if (!next.includes(id)) exited.add(id);
      for (const id of next) if (!leaves.includes(id)) entered.add(id);
      leaves = next;
      isTaken ||= event._transitions.length > 0;
    });
    actor.send({ type });
    subscription.unsubscribe();
    const from = leavesOf(before).filter((id) => exited.has(id));
    const to = leaves.filter((id) => entered.has(id));
    const via = [...entered].filter((id) => !from.includes(id) && !to.includes(id));
    const kinds = {
      undelivered: before.status === 'done',
      moved: entered.size > 0,
      changed: before.context.count !== actor.getSnapshot().context.count,
      handled: seen.actions.length > 0,
      ignored: isTaken,
      refused: seen.hasRefused,
      // `machine.events` would lack an event whose only transitions have no target and no action.
      unhandled: ids.some((id) => machine.getStateNodeById(id).transitions.has(type)),
    };
    const kind = Object.entries(kinds).find(([, holds]) => holds)?.[0] ?? 'unknown';
    return { kind, route: [from.sort(), to.sort(), via.sort()], actions: [...seen.actions] };
  });
}

it("outcomes agree with XState's microsteps on random machines", { tags: 'exhaustive' }, () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const covered = new Set<string>();
  for (let seed = SEED; seed < SEED + 100; seed++) {
    const subject = randomMachine(seed);
    const real = realSteps(subject);
    const { actor, records } = observeApp(subject.machine);
    for (const type of subject.types) actor.send({ type });
    // A name is a whole path, or else stands for every state whose path ends with it.
    const statesNamed = (name: string) =>
      subject.ids.includes(`m.${name}`) ? `m.${name}` : subject.ids.filter((id) => id.endsWith(`.${name}`));
    const shown = listedEvents(records).map((event) => {
      const { kind, summary } = outcomeOf(event);
      const [from, to, via] = kind === 'moved' ? summary.replace(/ \(raised .*\)$/, '').split(/ → | via /) : [];
      covered.add(via && from === to ? 'round trip' : kind);
      return {
        kind,
        route: [from, to, via].map((names) => names?.split(', ').flatMap(statesNamed).sort() ?? []),
        actions: actionsOf(event).filter((name) => name.includes(' ')),
      };
    });
    expect(shown, `seed ${seed}`).toEqual(real);
  }
  expect([...covered].sort().join()).toBe(
    'changed,handled,ignored,moved,refused,round trip,undelivered,unhandled,unknown',
  );
});
