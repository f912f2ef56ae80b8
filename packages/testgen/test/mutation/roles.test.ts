/** @module-tag exhaustive */

import { few, isExhaustive } from '@synod/test-support/few';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';
import { CHART_OPERATORS } from '../../src/mutation/kinds.ts';
import { mutationScore } from '../../src/mutation/score.ts';
import { casesOf } from '../../src/protocols/cases.ts';

/** The roles tested by default, which take about a second. `npm run test:all` adds the roles in `SURVIVORS`. */
const DEFAULT = [
  'lamport-mutex process',
  'paxos acceptor',
  'two-phase-commit resource',
  'two-phase-commit transactionManager',
  'raft client',
];

/** The mutants that survive pair coverage, by role, with the reasons. */
const SURVIVORS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'ben-or process': {
    'undecided → decided on Decision when isFromPeer: leads to undecided':
      'equivalent: idle goes on to decided, as after a restart',
    'undecided.counting → decided always when moreThanTPropose: leads to undecided': 'the same',
  },
  'causal-broadcast member': {},
  'chandy-lamport process': {},
  'chandy-lamport recorder': {},
  'gossip rumor': {},
  'heartbeat-detector detector': {},
  'multi-paxos replica': {},
  'ntp clock': {},
  'phi-accrual detector': {},
  'swim member': {
    'member.detector.probing.indirect → member.detector.probing.answered always when isAnswered: leads to member.detector.probing.direct':
      'equivalent: direct goes on to answered by the same guard',
  },
  'causal-store replica': {},
  'primary-backup server': {
    'primary.complete → primary.serving on View when isActivation: leads to primary.transferring':
      'equivalent: transferring goes on to serving once the view is active',
  },
  'raft figure2': {
    'figure2 → follower on any event when seesHigherTerm: does not adoptTerm':
      'equivalent: the message is handled again by the follower, which adopts the term',
  },
  'three-phase-commit participant': {
    'preCommit.judging → abort always when areAllUncertain: is gone':
      'TR3 is asked in preCommit too, where it never applies: who judges there is not uncertain',
    'preCommit.judging → abort always when areAllUncertain: leads to forgotten': 'the same',
    'preCommit.judging → abort always when areAllUncertain: does not sendAbort': 'the same',
  },
  'three-phase-commit quorumCoordinator': {},
  'gossip replica': {},
};

const CHOSEN = [...DEFAULT, ...(isExhaustive ? Object.keys(SURVIVORS) : [])];

const roles = specifications.flatMap((specification) =>
  Object.keys(specification.roles).map((role) => ({ specification, name: specification.name, role })),
);

describe('the mutation score of a role at pair coverage', () => {
  it.each(few(roles.filter(({ name, role }) => CHOSEN.includes(`${name} ${role}`))))(
    'is at least 95 %, with only the listed survivors: $role of $name',
    async ({ specification, name, role }) => {
      const { subject, payloads, sometimes } = casesOf(specification, role);
      const report = await mutationScore(subject, {
        coverage: ['pairs'],
        operators: CHART_OPERATORS,
        bounds: { values: 12 },
        lateTimers: true,
        payloads,
        sometimes,
      });
      expect(report.survivors.map(({ mutant }) => mutant.description)).toEqual(
        Object.keys(SURVIVORS[`${name} ${role}`] ?? {}),
      );
      for (const { score } of report.scores) expect(score).toBeGreaterThanOrEqual(0.95);
    },
  );

  it('lists survivors only for existing roles', () => {
    const names = roles.map(({ name, role }) => `${name} ${role}`);
    expect(names).toEqual(expect.arrayContaining(Object.keys(SURVIVORS)));
  });
});
