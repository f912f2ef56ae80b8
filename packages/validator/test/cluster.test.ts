/** @module-tag exhaustive */

import type { TraceRecord } from '@synod/protocol';
import type { RecordedLine } from '@synod/protocol/internal/trace';
import { withMutant } from '@synod/protocol/internal/verify';
import { alterations, renumberRecords, seededDraw, transitionRefsIn } from '@synod/test-support/validator/alter';
import { asReadFromFile, judgeAsFile, judgeLive, specificationOf } from '@synod/test-support/validator/simulated';
import { beforeAll, describe, expect, it } from 'vitest';
import { recordCluster } from './support/cluster.ts';

// Five servers under load, on the runtime with in-memory transport and storage. Three lose power during the run.
const specification = await specificationOf('raft');
let lines: readonly RecordedLine[] = [];

beforeAll(async () => {
  const records = await recordCluster(specification, { seed: 7, ms: 600, kills: 3 });
  expect(judgeLive(records, specification).misfit).toBeUndefined();
  lines = records.map((record) => asReadFromFile(record));
});

describe('the trace of a cluster of five under load and faults', () => {
  it('is valid, with nothing skipped', () => {
    const { valid, summary } = judgeAsFile(lines, specification);
    expect(valid).toBe(true);
    expect(summary).toMatchObject({ notJudged: [], recoveries: 3, lives: 10 });
    expect(summary.steps).toBeGreaterThan(200);
  });

  const kinds = alterations([]);
  it.each(kinds.map(({ name }, index) => ({ name, index })))('is refused when $name', ({ index }) => {
    const alteration = alterations(transitionRefsIn(lines))[index] as (typeof kinds)[number];
    const sites = alteration.sites(lines);
    expect(sites.length).toBeGreaterThan(0);
    for (let round = 0; round < 3; round++) {
      const draw = seededDraw(1_000 * round + index);
      const at = sites[Math.floor(draw() * sites.length)] as number;
      const { misfit } = judgeAsFile(renumberRecords(alteration.make(lines, at, draw)), specification);
      expect(alteration.codes, `record ${at}: ${misfit?.message}`).toContain(misfit?.code);
    }
  });

  it('is refused after each of a hundred random alterations', { tags: 'exhaustive' }, () => {
    const all = alterations(transitionRefsIn(lines));
    for (let seed = 1; seed <= 100; seed++) {
      const draw = seededDraw(seed);
      const kind = all[Math.floor(draw() * all.length)] as (typeof all)[number];
      const sites = kind.sites(lines);
      const at = sites[Math.floor(draw() * sites.length)] as number;
      expect(
        judgeAsFile(renumberRecords(kind.make(lines, at, draw)), specification).valid,
        `${kind.name}, record ${at}`,
      ).toBe(false);
    }
  });

  const harmless: readonly (readonly [string, RecordedLine['type'], object])[] = [
    ['a remark', 'note', { text: 'something else' }],
    ['the reason of a crash', 'crash', { reason: 'somebody stumbled over the cable' }],
    ['why a message was lost', 'drop', { detail: 'the cable was cut' }],
  ];
  it.each(harmless)('stays valid when only the wording of %s changes', (_, type, words) => {
    const at = lines.findIndex((line) => line.type === type);
    expect(at).toBeGreaterThanOrEqual(0);
    expect(
      judgeAsFile(lines.with(at, { ...(lines[at] as RecordedLine), ...words } as RecordedLine), specification).valid,
    ).toBe(true);
  });

  it('is validated without a missing node, and lists what was skipped', () => {
    const { valid, summary } = judgeAsFile(
      lines.filter(({ node }) => node !== 'c1'),
      specification,
    );
    expect({ valid, notJudged: summary.notJudged }).toEqual({
      valid: true,
      notJudged: [expect.stringMatching(/^messages from c1, \d+: its trace is missing$/)],
    });
  });

  it('is valid for a subscriber that joins mid-run', async () => {
    for (const seed of [1, 2, 3, 4]) {
      const late: TraceRecord[] = [];
      await recordCluster(specification, { seed, ms: 300 + seed, kills: 2, late });
      const { misfit, summary } = judgeLive(late, specification);
      expect(misfit).toBeUndefined();
      expect(summary.steps).toBeGreaterThan(30);
      expect(summary.notJudged.join()).toContain('actors that started before the trace, 7');
    }
  });

  it('skips actors whose machine was not given', () => {
    const { valid, summary } = judgeAsFile(lines, specification.roles.client as never);
    expect(valid).toBe(true);
    expect(summary.actors).toEqual(['client@c1', 'client@c2']);
    expect(summary.notJudged).toContain('raft@n1: "raft" is not among the machines');
  });

  it.each(['forgets-vote', 'forgets-term', 'commits-by-half'])(
    'is invalid when validated against the mutant %s',
    (name) => {
      const mutant = specification.mutants.find((each) => each.name === name) ?? expect.fail(`there is no ${name}`);
      expect(judgeAsFile(lines, withMutant(specification, mutant)).valid).toBe(false);
    },
  );
});
