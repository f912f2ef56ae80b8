/** @module-tag slow */

import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { few } from '@synod/test-support/few';
import { checkRun, loadMachine, loadTypes, type MachineProperty, searchMachine } from '@synod/testgen';
import type { AppRun } from '@synod/testgen/internal';
import { describe, expect, it } from 'vitest';

const folder = new URL('../races/', import.meta.url);

/** Each race, the property that it violates, the steps of its shortest run, and the deciding step. */
const RACES = [
  ['reordered-responses', 'Phrases are in the order of speech', 4, 3],
  ['cancelled-work', 'An idle runner leaves no page outdated', 3, 2],
  ['circular-wait', 'No deadlock', 2, 2],
  ['deferred-write', 'The editor shows the stored style', 2, 1],
  ['dirty-flag', 'An idle bundler has built the latest source', 3, 2],
  ['dropped-response', 'Every response is accepted', 4, 2],
  ['early-notification', 'A confirmed sign-up ends', 3, 2],
  ['missing-child', 'No errors are thrown', 1, 1],
  ['skipped-setup', 'The form is configured before it is shown', 2, 1],
  ['spent-timer', 'A waiting value is applied unless the user types again', 4, 3],
  ['stale-response', 'A signed-in user has tokens', 2, 1],
] as const;

async function search(name: string, version: 'racy' | 'fixed') {
  const reference = `${fileURLToPath(folder)}${name}.ts#${version}`;
  const { machine, exports } = await loadMachine(reference);
  const properties = (exports.properties ?? []) as MachineProperty[];
  expect(properties.length).toBeLessThanOrEqual(1);
  const result = await searchMachine(machine, {
    ...(exports.check as object),
    properties,
    cases: { types: await loadTypes(reference, machine) },
    maxSeconds: 10,
  });
  const regressionTestOf = (name: string) => () =>
    checkRun(exports[name] as typeof machine, result.failures[0] as AppRun, { properties });
  return { ...result, regressionTestOf };
}

it('lists every race of the folder', () => {
  expect(RACES.map(([name]) => `${name}.ts`).sort()).toEqual(readdirSync(folder).sort());
});

describe.each(few(RACES, 1))('%s', (name, property, steps, deciding) => {
  it('is found with its shortest run, which fails as a test until the fix', async () => {
    const { failures, regressionTestOf } = await search(name, 'racy');
    expect(failures.map((failure) => [failure.property, failure.steps.length])).toEqual([[property, steps]]);
    expect(failures[0]).toMatchObject({ about: expect.any(String), deciding: { step: deciding } });
    expect(regressionTestOf('racy')).toThrow(property);
    expect(regressionTestOf('fixed')).not.toThrow();
  });

  it('holds when it is fixed', async () => {
    expect(await search(name, 'fixed')).toMatchObject({ verdict: 'holds', gaps: [] });
  });
});
