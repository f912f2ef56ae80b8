/** @module-tag slow */

import { specification } from '@synod/machines/entity-activation';
import { activationMachine } from '@synod/machines/internal/entity-activation';
import { type Chart, chartOf } from '@synod/protocol';
import { isExhaustive } from '@synod/test-support/few';
import { expect, it } from 'vitest';
import { trackEntities } from './model-replay/real-owner.ts';
import { createdRow, Replay } from './model-replay/replay.ts';
import { type Edge, ModelGraph } from './model-replay/runs.ts';

// The README of `machines/src/entity-activation` says what the replay compares, and what it leaves out.

const transitionsIn = ({ transitions, states }: Chart['root']): string[] => [
  ...transitions.map(({ ref }) => ref),
  ...states.flatMap(transitionsIn),
];

const timeout = isExhaustive ? 3_600_000 : 300_000;

it("the real owner sends the same loads, commits and answers as the models' owner", { timeout }, async () => {
  trackEntities();
  const created = await createdRow();
  // The short version takes each `situation` of an owner, in any one model. The long one takes each edge.
  const goalOf = (edge: Edge) => (isExhaustive ? edge : edge.step.situation);
  // The steps of the store and the clients have no situation.
  const reached = new Set<unknown>([undefined]);
  const required = new Set(transitionsIn(chartOf(activationMachine).root));
  const replayed = new Set<string>();
  const sizes: string[] = [];
  let runs = 0;
  for (const { name, nodes, configure } of specification.models) {
    const configuration = configure(nodes.default);
    const graph = new ModelGraph(configuration);
    required.add(name);
    for (const { event } of configuration.requests ?? []) required.add(event.type);
    for (const run of graph.runs(goalOf, reached)) {
      await new Replay(name, created).play(configuration, run);
      for (const edge of run) reached.add(goalOf(edge));
      for (const { step } of run) for (const each of [name, step.event.type, ...step.transitions]) replayed.add(each);
      runs++;
    }
    expect(graph.edges.filter((edge) => !reached.has(goalOf(edge))).length, `missed edges of ${name}`).toBe(0);
    const situations = new Set(graph.edges.flatMap(({ step }) => step.situation ?? [])).size;
    const counts = [graph.states.length, graph.edges.length, situations, ...Object.values(graph.leftOut)];
    sizes.push(name.padEnd(16) + counts.map((count) => String(count).padStart(7)).join(''));
  }
  expect(
    [...required].filter((each) => !replayed.has(each)),
    'models, faults and transitions without a replay',
  ).toEqual([]);
  const covered = `${reached.size - 1} ${isExhaustive ? 'edges' : 'situations of an owner'}`;
  process.stdout.write(`The real owner has followed ${runs} runs, with ${covered}.\n`);
  // States, edges, and situations of an owner. Then the edges that are left out: see `ModelGraph.leftOut`.
  expect(`\n${sizes.join('\n')}\n`).toMatchInlineSnapshot(`
    "
    undo               9824  20307     57     52    435      0
    hand-over         11054  22800     92    185    954      0
    refusal            5807  12401     83    138    248      0
    deposed            7621  14846    159    324   1271      0
    shared-load        2515   4259    255     51    177      0
    shared-commit     17080  34029    408    452   1857      0
    timer              1804   3135    190     74     81      8
    deposed-timer      1606   2574     86    103     99    112
    parked              758    967    102      9     65      0
    full-disk          1661   2895    213     80    372      0
    deletion           1981   3304     99     80    384      0
    deposed-read        631   1182     59     46     87      0
    deposed-undo      14593  29724    137    355   1908      0
    deposed-refusal    3240   6259     52    155    382      0
    sql               11267  24383    175    597   1874      0
    sql-new-owner      8714  17523    238    468   1076      0
    "
  `);
});
