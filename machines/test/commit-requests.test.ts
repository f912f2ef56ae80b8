/** @module-tag slow */

import { check } from '@synod/checker';
import { type Property, type Protocol, replacing, type Specification } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import { specification as three } from '../src/three-phase-commit/index.ts';
import { coordinator, Transaction as ThreePhase } from '../src/three-phase-commit/test/support.ts';
import { specification as two } from '../src/two-phase-commit/index.ts';
import { Transaction as TwoPhase } from '../src/two-phase-commit/test/support.ts';
import { DrivenMachine, engineOf } from './support/driven.ts';
import type { ScriptedProcesses } from './support/processes.ts';

const p1 = 'participant@p1' as const;
const p2 = 'participant@p2' as const;

function restore({ roles }: Specification, role: string, recovered: object, participants: string[] = [p1, p2]) {
  const self = /coordinator/i.test(role) ? coordinator : p1;
  const input = { self, recovered, coordinator, participants, resource: 'resource@p1', operations: {} };
  return new DrivenMachine(engineOf((roles[role] as Protocol).machine), input);
}

describe('a restarted process emits its decision', () => {
  it.each([
    ['coordinator', { committed: true }, 'commit'],
    ['coordinator', { committed: true, ended: true }, 'commit'],
    ['coordinator', { aborted: true }, 'abort'],
    ['participant', { record: 'commit' }, 'commit'],
    ['participant', { record: 'abort' }, 'abort'],
  ])('2PC: %s with %j', (role, log, decision) => {
    expect(restore(two, role, log).started.emits).toEqual([{ type: 'decided', decision }]);
  });

  it.each(Object.keys(three.roles))('3PC: %s', (role) => {
    for (const decision of ['commit', 'abort'])
      expect(restore(three, role, { decision }).started.emits).toEqual([{ type: 'decided', decision }]);
  });

  // Properties cannot see emitted events, so a field that a crash loses stands for the app's listener.
  const withListener = replacing({ tellCommit: assign({ heard: 'commit' }), tellAbort: assign({ heard: 'abort' }) });
  const decisionOf = (state: unknown) =>
    /"(commit|ended)/.test(JSON.stringify(state)) ? 'commit' : /"abort/.exec(JSON.stringify(state))?.[0].slice(1);
  const told: Property = {
    name: 'Decision Told',
    source: 'the app',
    kind: 'always',
    holds: (nodes) => nodes.every(({ value, context }) => (context as { heard?: string }).heard === decisionOf(value)),
  };

  /** A mutant whose transitions for recovery have no actions. */
  function silentAfterRestart(protocol: Protocol): Protocol {
    const { config, implementations } = protocol.machine;
    const initial = config.states?.initial as { always: object[] };
    const always = initial.always.map((each) => ({ ...each, actions: [] }));
    const states = { ...config.states, initial: { ...initial, always } };
    const machine: AnyStateMachine = createMachine({ ...config, states } as never, implementations as never);
    return { ...protocol, machine };
  }

  it.each(['coordinator', 'participant'])('in every run of 2PC, and the checker finds a silent %s', (role) => {
    const model = two.models.find(({ name }) => name === 'recovery') as Specification['models'][number];
    const verdict = (roles: Specification['roles']) => {
      const listening = { ...roles };
      for (const name of ['coordinator', 'participant']) listening[name] = withListener(roles[name] as Protocol);
      return check({ ...model.configure(1), properties: [told] }, listening).properties[0]?.verdict;
    };
    expect(verdict(two.roles)).toBe('holds');
    expect(verdict({ ...two.roles, [role]: silentAfterRestart(two.roles[role] as Protocol) })).toBe('violated');
  });
});

describe.each(['plain', 'quorum'] as const)('a refusal in %s 3PC', (kind) => {
  it.each([
    ['before the vote survives a restart', 'VoteRequest', 'abort'],
    ['after a yes vote is ignored', 'Ack', 'commit'],
  ])('%s', (_, undelivered, end) => {
    const transaction = new ThreePhase(2, kind);
    transaction.request(coordinator, 'coordinator.commit');
    transaction.settle(({ message }) => message.type !== undelivered);
    transaction.request(p2, 'participant.abort');
    transaction.restart(p2);
    transaction.settle();
    expect(transaction.states).toEqual({ c: end, p1: end, p2: end });
  });
});

describe.each<[string, () => ScriptedProcesses]>([
  ['2PC', () => new TwoPhase()],
  ['plain 3PC', () => new ThreePhase(2)],
  ['quorum 3PC', () => new ThreePhase(2, 'quorum')],
])('forgetting in %s', (_, create) => {
  const forgottenAt = ({ views }: ScriptedProcesses) =>
    views.filter(({ value }) => value === 'forgotten').map(({ node }) => node);

  it('waits for a participant in doubt, and is repeated after a restart', () => {
    const transaction = create();
    const settleExceptCommit = () => transaction.settle(({ to, message }) => to !== p2 || message.type !== 'Commit');
    transaction.request(coordinator, 'coordinator.commit');
    settleExceptCommit();
    for (const each of [coordinator, p1, p2]) transaction.request(each, 'transaction.forget');
    settleExceptCommit();
    transaction.settle();
    expect(forgottenAt(transaction)).toEqual([]);
    transaction.request(p1, 'transaction.forget');
    transaction.settle();
    expect(forgottenAt(transaction)).toEqual(['c', 'p1', 'p2']);
    transaction.restart(coordinator);
    expect(forgottenAt(transaction)).toEqual(['p1', 'p2']);
    transaction.request(coordinator, 'transaction.forget');
    transaction.settle();
    expect(forgottenAt(transaction)).toEqual(['c', 'p1', 'p2']);
  });

  it('ends a transaction that has not started, so that a late request starts nothing', () => {
    const transaction = create();
    transaction.receive(p2, p1, { type: 'Abort' });
    transaction.settle();
    transaction.request(p1, 'transaction.forget');
    transaction.settle();
    // In 2PC, Forget reaches p2 before its resource has answered.
    transaction.request(p2, 'transaction.forget');
    transaction.settle();
    expect(forgottenAt(transaction)).toEqual(['c', 'p1', 'p2']);
    transaction.restart(coordinator);
    transaction.settle();
    transaction.request(coordinator, 'coordinator.commit');
    expect(transaction.flying).toEqual([]);
  });
});

describe('a participant emits blocked', () => {
  it.each([[[p1]], [[p1, p2]]])('in 2PC of %j, if nobody answers', (participants) => {
    const participant = restore(two, 'participant', { record: 'prepared' }, participants);
    const { emits, sends } = participant.fire('decisionRequestInterval');
    expect(emits).toEqual([{ type: 'blocked' }]);
    expect(sends).toContainEqual({ to: coordinator, message: { type: 'DecisionRequest' } });
  });

  it('in quorum 3PC, if the running majority is prepared for different outcomes', () => {
    const log = { voted: true, prepared: 'preCommit' };
    const participant = restore(three, 'quorumParticipant', log, [p1, p2, 'participant@p3']);
    participant.fire('standTimeout');
    participant.deliver(p2, { type: 'StateReport', state: 'preAbort' } as never);
    expect(participant.fire('stateReportTimeout').emits).toEqual([{ type: 'blocked' }]);
  });
});

it('the coordinator with quorums learns an abort from a participant that has acknowledged PreCommit', () => {
  const transaction = new ThreePhase(2, 'quorum');
  transaction.request(coordinator, 'coordinator.commit');
  transaction.settle(({ to, message }) => to !== p2 || message.type !== 'PreCommit');
  transaction.timeout(p2, 'standTimeout');
  transaction.timeout(p2, 'stateReportTimeout');
  transaction.settle(({ to }) => to === p1);
  transaction.crash(p2);
  transaction.flying = [];
  expect(transaction.states).toEqual({ c: 'preCommit', p1: 'abort', p2: 'abort' });
  transaction.timeout(coordinator, 'ackTimeout');
  transaction.settle();
  expect(transaction.states.c).toBe('abort');
});
