/** @module-tag slow */

import { check } from '@synod/checker';
import { simulate } from '@synod/simulator';
import { narrateCounterexample, narrateSimulation } from '@synod/workbench/labs/explain';
import { findModel } from '@synod/workbench/load/specifications';
import { counterexampleFile } from '@synod/workbench/saved-runs/counterexample-file';
import { describe, expect, it } from 'vitest';
import { specification } from './fixtures/chain/specification.ts';

const WRONG_ANSWER = /d receives Answer/;

/** Each bug's faulty step and the step that shows it. The unlucky write is 1 in a model, and 5 in a simulation. */
const BUGS: [string, RegExp[]][] = [
  ['early-answer', [/head receives Put .* Answer to c/, /tail receives Get .* Answer to d/, WRONG_ANSWER]],
  ['middle-reads', [/middle receives Get .* Answer to d/, /tail receives Get .* Answer to d/, WRONG_ANSWER]],
  ['drops', [/middle receives Forward \(id [15],.* from head\./, /middle receives Forward \(id [26],/]],
  ['reorders', [/middle receives Forward \(id [15],.* “held”/, /tail receives Forward \(id [26],/]],
  ['stale-takeover', [/middle receives Handover/, /middle receives Get .* Answer to d/, WRONG_ANSWER]],
];

function expectSteps(explanation: readonly string[] = [], expected: readonly RegExp[]): void {
  const steps = explanation.slice(explanation.findIndex((line) => line.includes('The steps that matter')) + 1);
  expect(steps.length).toBeLessThanOrEqual(12);
  for (const step of expected) expect(steps.join('\n')).toMatch(step);
}

const checked = (model: string) =>
  check(findModel(specification, model).configure(3), specification.roles, { stopAtFirst: true }).properties;

describe('the steps that matter in a chain replication', () => {
  it('are not needed without a bug', () => {
    expect(checked('none').map(({ verdict }) => verdict)).not.toContain('violated');
  });

  it.each(BUGS)('show the bug %s in a model', (model, expected) => {
    const all = checked(model);
    const violated = all.find(({ verdict }) => verdict === 'violated') ?? expect.unreachable('no violation');
    const file = counterexampleFile({ protocol: 'chain', model, nodes: 3, command: '' }, violated, all);
    expectSteps(file && narrateCounterexample(specification, file)?.explanation, expected);
  });

  it.each(BUGS)('show the bug %s in five simulated runs', (simulation, expected) => {
    let found = 0;
    for (let seed = 1; seed <= 200 && found < 5; seed++) {
      const options = { simulation, seed, seconds: 5, schedule: [] };
      if (simulate(specification, options).violations.length === 0) continue;
      found++;
      expectSteps(narrateSimulation(specification, options).explanation, expected);
    }
    expect(found).toBe(5);
  });
});
