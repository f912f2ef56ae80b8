/** @module-tag slow */

import { type CheckOptions, check } from '@synod/checker';
import { defineProtocol, type NodeView, type Property } from '@synod/protocol';
import { expect, it } from 'vitest';
import { assign, createMachine, raise } from 'xstate';
import { afterMove, canMove, MOVES, type Move } from './moves.ts';
import { mutants, rules } from './rules.ts';
import type { Model } from './step.ts';
import { initialWorld, PROCESSES, type Scenario, scenarios, type World } from './world.ts';

const worldOf = ([node]: readonly NodeView[]) => (node as NodeView<{ world: World }>).context.world;

function property(name: string, holds: (world: World, steps: readonly string[]) => boolean) {
  const source = 'packages/stored/DESIGN.md';
  const holdsIn = (nodes: readonly NodeView[]) => holds(worldOf(nodes), worldOf(nodes).row?.steps ?? []);
  return { name, source, kind: 'always', holds: holdsIn } as const;
}

const areDistinct = (list: readonly unknown[]) => new Set(list).size === list.length;

/** For each result that the machine has taken, the invocation that has produced it and the one that has got it. */
const resultsIn = (steps: readonly string[]) =>
  steps.flatMap((step) => {
    const [, from, to] = /of (\d+) in (\d+)/.exec(step) ?? [];
    return from ? { from, to } : [];
  });

const properties: readonly Property[] = [
  property('No Lost Event', ({ seen }, steps) => seen.acknowledged.every((name) => steps.includes(name))),
  property('Event Once', (_, steps) =>
    areDistinct(steps.filter((name) => /^(create|again|once|(un)?keyed)$/.test(name))),
  ),
  property('Action At Most Once', ({ seen }) => areDistinct(seen.actions)),
  property('Action After Save', ({ seen }, steps) => seen.actions.every((name) => steps.includes(name))),
  property('Timer Once', (_, steps) => areDistinct(steps.filter((name) => name === 'timer'))),
  property('Timer First', ({ seen }) => !seen.hasOvertakenTimer),
  property('Result At Most Once', (_, steps) => areDistinct(resultsIn(steps).map(({ to }) => to))),
  property('Own Result', (_, steps) => resultsIn(steps).every(({ from, to }) => from === to)),
  property('No Lost Result', ({ seen }) => !seen.hasDroppedResult),
  property('Call Order', ({ seen }) => !seen.hasOvertakenCall),
  property('No Own Conflict', ({ seen }) => !seen.hasOwnConflict),
  property('Turn Without Promise', ({ line, processes }) => line.every((id) => !!processes[id].call?.tasks.length)),
  property('No Call After Failure', ({ seen }) => !seen.hasCalledSkipped),
  property('Failure Told', ({ seen, hasFailingAction }) => !hasFailingAction || !seen.acknowledged.includes('again')),
  property('Exclusive Claim', ({ seen }) => !seen.hasCalledDuringClaim),
  property('Work Has wakeAt', ({ row }) =>
    [row?.timerAt, row?.run?.isFailed ? null : row?.run?.dueAt].every(
      (dueAt) => (row?.wakeAt ?? Infinity) <= (dueAt ?? Infinity),
    ),
  ),
  {
    ...property('Work Finishes', ({ row, processes }) => {
      const areIdle = PROCESSES.every((id) => !processes[id].call && processes[id].requests.length === 0);
      return areIdle && row?.timerAt === null && row.run === null;
    }),
    kind: 'eventually',
  },
];

/** One actor holds the world. The checker is fair to timers, but not to requests, so only faults are requests. */
function checkModel(model: Model, checked: readonly Property[], options?: CheckOptions) {
  const faults = MOVES.filter(({ isFault }) => isFault);
  const others = MOVES.filter(({ isFault }) => !isFault);
  const making = (move: Move) => assign(({ context }) => ({ world: afterMove(model, context.world, move) }));
  const timerOf = ({ name }: Move) => raise({ type: name }, { id: name, delay: 1 });
  const machine = createMachine({
    id: 'world',
    context: { world: initialWorld(model.scenario) },
    entry: others.map(timerOf),
    on: Object.fromEntries(
      MOVES.map((move) => [move.name, { actions: move.isFault ? making(move) : [making(move), timerOf(move)] }]),
    ),
  } as never);
  const allows = (name: string, nodes: readonly NodeView[]) =>
    canMove(worldOf(nodes), MOVES.find((move) => move.name === name) as Move);
  return check(
    {
      members: [{ address: 'world@n1', role: 'world' }],
      requests: faults.map(({ name }) => ({ to: 'world@n1', event: { type: name }, times: 'always' })),
      requestMayCome: ({ event }, nodes) => allows(event.type, nodes),
      timerMayFire: ({ id }, nodes) => allows(id, nodes),
      properties: checked,
    },
    { world: defineProtocol({ name: 'stored', machine, messages: {} }) },
    options,
  );
}

it.each(scenarios)('the properties hold in each state of the scenario $name', (scenario) => {
  const result = checkModel({ scenario, rules }, properties);
  expect(result.properties.filter(({ verdict }) => verdict !== 'holds').map(({ name }) => name)).toEqual([]);
  expect(result).toMatchObject({ complete: true, distinct: scenario.states });
});

it.each(mutants)('the check finds that $name', (mutant) => {
  const scenario = scenarios.find(({ name }) => name === mutant.scenario) as Scenario;
  const checked = properties.filter(({ name }) => name === mutant.violates);
  const result = checkModel({ scenario, rules: { ...rules, ...mutant.rules } }, checked, { stopAtFirst: true });
  expect(result.properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name)).toEqual([
    mutant.violates,
  ]);
});

it('each property has a mutant', () => {
  expect(new Set(mutants.map(({ violates }) => violates))).toEqual(new Set(properties.map(({ name }) => name)));
});
