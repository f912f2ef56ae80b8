/** @module-tag slow */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { check } from '@synod/checker';
import { checkModelSettings, withMutant } from '@synod/protocol/internal/verify';
import { resolveSimulationPlan } from '@synod/simulator/internal';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { specifications } from '@synod/test-support/specifications';
import { labOfCounterexample } from '@synod/workbench/labs/labs';
import { loadNamedSpecification } from '@synod/workbench/load/specifications';
import { parseCounterexample } from '@synod/workbench/saved-runs/counterexample-file';
import { describe, expect, it } from 'vitest';

const MISSPELT = fileURLToPath(new URL('fixtures/misspelt.mjs', import.meta.url));
const TEMPLATE = fileURLToPath(new URL('../template', import.meta.url));

const OF_MODEL = /MODEL_INVALID.*"faults" of the model is a list; use an object, .*drops/s;
const OF_SIMULATION = /SIMULATION_INVALID.*"fault" of the simulation is unknown; the closest name is "faults"/s;

it.each([
  ['check', ['check', MISSPELT], OF_MODEL],
  ['check --drops', ['check', MISSPELT, '--drops', '1'], OF_MODEL],
  ['sim', ['sim', MISSPELT, '--seconds', '1', '--seed', '1'], OF_SIMULATION],
  ['run', ['run', MISSPELT, '--no-inspector'], OF_SIMULATION],
])('%s refuses a misspelt setting', async (_, args, error) => {
  expect(await synod(...args)).toMatchObject({ code: 2, err: expect.stringMatching(error) });
});

it('a counterexample with crashStop is printed, saved, replayed and opened in the lab', async () => {
  const file = join(await emptyDirectory(), 'found.json');
  const found = await synod('check', MISSPELT, '--model', 'crash-stop', '--save', file);
  expect(found).toMatchObject({ code: 1, out: expect.stringContaining('▷ down{down:peer@a}') });
  const replayed = await synod('replay', file, '--module', MISSPELT);
  expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('▷ down{down:peer@a}') });
  const saved = parseCounterexample(JSON.parse(await readFile(file, 'utf8')));
  const specification = await loadNamedSpecification(MISSPELT);
  expect(() => labOfCounterexample(specification, saved)).not.toThrow();
});

describe('no setting is refused or unused', () => {
  it.each(specifications.map((each) => [each.name, each] as const))('in %s', (_, specification) => {
    const { models, simulations, roles, mutants } = specification;
    const variants = [roles, ...mutants.map((mutant) => withMutant(specification, mutant).roles)];
    for (const { nodes, configure } of models) {
      for (const count of [nodes.min, nodes.max]) checkModelSettings(configure(count), roles);
      const model = configure(nodes.default);
      for (const each of variants) checkModelSettings(model, each);
      if (model.symmetry) expect(check(model, roles, { maxStates: 5_000 }).warnings).toBeUndefined();
    }
    for (const { name: simulation, swarm } of simulations)
      for (let seed = 0; seed < (swarm ? 50 : 3); seed++)
        expect(() => resolveSimulationPlan(specification, { simulation, seed, seconds: 20 })).not.toThrow();
  });

  it('in the template of synod new', async () => {
    for (const command of [['check'], ['sim', '--seconds', '10', '--seed', '1']]) {
      const { code, err } = await synod(...command, TEMPLATE, '--strict');
      expect(code, err).toBe(0);
    }
  });
});
