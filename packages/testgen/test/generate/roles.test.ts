/** @module-tag exhaustive */

import type { Specification } from '@synod/protocol';
import { few, isExhaustive } from '@synod/test-support/few';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';
import { generateTests } from '../../src/generate/generate.ts';
import { machineAdapter } from '../../src/play/machine-adapter.ts';
import { play } from '../../src/play/play.ts';
import { machineOf } from '../../src/play/role.ts';
import { casesOf } from '../../src/protocols/cases.ts';
import type { Implementation } from '../../src/steps/implementation.ts';
import { writeTests } from '../../src/write/file.ts';

/** Testing all roles takes a minute, so the default is a diverse subset. */
const BOUNDS = isExhaustive ? { worlds: 3_000, patience: 1_500 } : { worlds: 300, patience: 150 };

const DEFAULT = ['paxos acceptor', 'three-phase-commit participant', 'heartbeat-detector detector'];

const specificationOf = (name: string): Specification =>
  specifications.find((each) => each.name === name) as Specification;

const cases = specifications
  .flatMap(({ name, roles }) => Object.keys(roles).map((role) => ({ name, role })))
  .filter(({ name, role }) => isExhaustive || DEFAULT.includes(`${name} ${role}`));

describe('generated tests of a protocol role', () => {
  it.each(few(cases, 2))('pass, and cover or explain every transition: $role of $name', async ({ name, role }) => {
    const specification = specificationOf(name);
    const { subject, payloads, sometimes } = casesOf(specification, role);
    const { tests, coverage, unreached, ...rest } = generateTests(subject, {
      coverage: ['transitions', 'sometimes'],
      payloads,
      sometimes,
      lateTimers: true,
      bounds: BOUNDS,
    });
    const [transitions] = coverage;
    expect(transitions?.total).toBe(
      (transitions?.covered ?? 0) + unreached.filter(({ target }) => target.kind === 'transitions').length,
    );
    for (const { reason } of unreached) expect(reason).not.toBe('');
    expect(JSON.stringify(unreached)).not.toContain('stoodStill');
    expect(transitions?.covered ?? 0).toBeGreaterThan(0.75 * (transitions?.total ?? 0));
    for (const test of tests) await play(machineAdapter(subject.machine, { hosted: true }), test);
    const { leftOut, source } = writeTests(
      { tests, coverage, unreached, thrown: rest.thrown },
      { module: `@synod/machines/${name}`, name: 'specification', role },
    );
    expect(leftOut).toEqual([]);
    expect(source).toContain(`const adapter = machineAdapter(machineOf(specification, '${role}'), { hosted: true });`);
  });

  it("use the specification's cases as well as recorded events", async () => {
    const specification = specificationOf('gossip');
    const { subject, payloads } = casesOf(specification, 'replica');
    const alone = payloads.inputs.find((input) => !('peers' in (input as object)));
    expect(alone).toMatchObject({ self: 'gossip@n1' });
    const { world } = subject.start(alone);
    expect(world.value).toBe('alone');
    expect(payloads.events('gossip.peers', world, 8)).toContainEqual({ type: 'gossip.peers', peers: [], at: 0 });
  });

  it('add a timestamp to timer events, as hosts do', async () => {
    const { subject, payloads } = casesOf(specificationOf('swim'), 'member');
    // Wait past startup, the ping timeout and the period. Suspecting the target then needs the event's timestamp.
    const steps = [{ wait: 628 }, { wait: 300 }, { wait: 700 }];
    let { world } = subject.start(payloads.inputs[0]);
    for (const step of steps) ({ world } = subject.step(world, step));
    expect(world.value).toMatchObject({ member: { detector: { probing: 'direct' } } });
    const run = machineAdapter(subject.machine, { hosted: true })() as Implementation;
    await run.start(payloads.inputs[0]);
    for (const { wait } of steps) await run.wait?.(wait);
    expect(await run.observe()).toMatchObject({ state: world.value });
    await run.stop?.();
  });

  it('have no goal for a property that reads a member of another role', () => {
    const { sometimes } = casesOf(specificationOf('rpc'), 'caller');
    expect(sometimes.map(({ name }) => name)).not.toContain('Runs Twice');
  });

  it('list the valid roles when given an unknown one', async () => {
    const specification = specificationOf('paxos');
    expect(() => machineOf(specification, 'leader')).toThrow(
      'paxos has no role "leader"; choose one of proposer, acceptor, learner.',
    );
  });
});
