/** @module-tag slow */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { check } from '@synod/checker';
import type { Specification } from '@synod/protocol';
import { notesOfModel } from '@synod/protocol/internal/verify';
import { resolveSimulationPlan } from '@synod/simulator/internal';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { specifications } from '@synod/test-support/specifications';
import { labOfCounterexample } from '@synod/workbench/labs/labs';
import { loadNamedSpecification } from '@synod/workbench/load/specifications';
import { parseCounterexample } from '@synod/workbench/saved-runs/counterexample-file';
import { describe, expect, it } from 'vitest';

const MISSPELT = fileURLToPath(new URL('fixtures/misspelt.mjs', import.meta.url));
const TEMPLATE = fileURLToPath(new URL('../template', import.meta.url));

const OF_MODEL = /^note SETTING_MISSHAPEN.*: "faults" of the model is a list; use an object, .*drops/m;
const OF_SIMULATION = /^note SETTING_UNKNOWN.*: "fault" of the simulation is unknown; the closest name is "faults"/m;

describe('a misspelt setting', () => {
  const sim = ['sim', MISSPELT, '--strict', '--seconds', '1', '--faults', 'none'];

  it.each([
    ['check', ['check', MISSPELT, '--strict'], OF_MODEL, 'faults'],
    ['check --drops', ['check', MISSPELT, '--drops', '1'], OF_MODEL, 'faults'],
    ['sim', [...sim, '--seed', '1'], OF_SIMULATION, 'fault'],
    ['sim --seeds', [...sim, '--seeds', '1..3', '--workers', '1'], OF_SIMULATION, 'fault'],
  ])('gets a note from %s, which keeps its exit status', async (_, args, note, subject) => {
    const { code, out } = await synod(...args);
    expect([code, out]).toEqual([0, expect.stringMatching(note)]);
    expect(out).toMatch(/^Verdict: .*; 1 note\)\.$/m);
    expect(JSON.parse((await synod(...args, '--json')).out).notes).toMatchObject([{ subject }]);
  });

  it('gets a note from mutants', async () => {
    const args = ['mutants', MISSPELT, '--workers', '1', '--out', await emptyDirectory()];
    const { code, out } = await synod(...args);
    expect([code, out, out]).toEqual([0, expect.stringMatching(OF_MODEL), expect.stringMatching(OF_SIMULATION)]);
    expect(JSON.parse((await synod(...args, '--json')).out).right).toMatchObject([
      { notes: [{ subject: 'faults' }] },
      { notes: [{ subject: 'fault' }] },
    ]);
  });

  it.each([
    [[], OF_SIMULATION],
    [['--json'], /"notes":\[\{"code":"SETTING_UNKNOWN","subject":"fault"/],
  ])('gets a note from run %j', async (flags, note) => {
    const data = await emptyDirectory();
    const launcher = startCommand(['run', MISSPELT, '--no-inspector', '--data', data, ...flags]);
    await launcher.saw(note);
    await synod('stop', '--data', data);
    expect(await launcher.ended).toMatchObject({ code: 0 });
  });
});

it('a counterexample with crashStop is printed, saved, replayed and opened in the lab', async () => {
  const file = join(await emptyDirectory(), 'found.json');
  const found = await synod('check', MISSPELT, '--model', 'crash-stop', '--save', file);
  expect(found).toMatchObject({ code: 1, out: expect.stringContaining('▷ down{down:peer@a}') });
  const replayed = await synod('replay', file, '--module', MISSPELT);
  expect(replayed).toMatchObject({ code: 0, out: expect.stringContaining('▷ down{down:peer@a}') });
  const saved = parseCounterexample(JSON.parse(await readFile(file, 'utf8')));
  const specification = await loadNamedSpecification(MISSPELT);
  expect(() => labOfCounterexample(specification, saved)).not.toThrow();
});

describe('no note', () => {
  function notesOf(specification: Specification) {
    const { models, simulations, roles } = specification;
    const ofModels = models.flatMap(({ nodes, configure }) =>
      [nodes.min, nodes.default, nodes.max].flatMap((count) => notesOfModel(configure(count), roles)),
    );
    const ofSymmetry = models
      .map(({ nodes, configure }) => configure(nodes.default))
      .flatMap((model) => (model.symmetry ? (check(model, roles, { maxStates: 5_000 }).notes ?? []) : []));
    const ofSimulations = simulations.flatMap(({ name: simulation, swarm }) =>
      Array.from(
        { length: swarm ? 50 : 3 },
        (_, seed) => resolveSimulationPlan(specification, { simulation, seed, seconds: 20 }).notes,
      ).flat(),
    );
    return [...new Set([...ofModels, ...ofSymmetry, ...ofSimulations].map(({ message }) => message))];
  }

  it.each(specifications.map((each) => [each.name, each] as const))('is given to %s', (_, specification) => {
    expect(notesOf(specification)).toEqual([]);
  });

  it('is given to the template of synod new', async () => {
    for (const command of [['check'], ['sim', '--seconds', '10', '--seed', '1']]) {
      const { code, out, err } = await synod(...command, TEMPLATE, '--json');
      expect(code, err).toBe(0);
      expect(JSON.parse(out)).not.toHaveProperty('notes');
    }
  });
});
