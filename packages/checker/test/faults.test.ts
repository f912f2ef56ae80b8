import { inRole, type NodeView } from '@synod/protocol';
import type { CheckFaults } from '@synod/protocol/internal/verify';
import { describe, expect, it } from 'vitest';
import { ear, heard, mouth, property, talk, verdict } from './support.ts';

const said = (nodes: readonly NodeView[]) =>
  inRole<{ readonly last: number }>(nodes, 'saying').reduce((sum, { context }) => sum + context.last, 0);
const isUp = (nodes: readonly NodeView[], actor: string) => nodes.find((node) => node.actor === actor)?.up;

describe('crashes', () => {
  const crashes = { faults: { crashes: 1 } };

  it.each([
    ['durable fields survive', property('always', 'kept', (nodes) => heard(nodes) === '' || said(nodes) > 0), 'holds'],
    [
      'all others are lost',
      property('sometimes', 'forgotten', (nodes) => said(nodes) === 2 && !isUp(nodes, ear)),
      'holds',
    ],
    [
      'a step that was written may not have spoken',
      property('sometimes', 'mute', (nodes) => said(nodes) === 1 && !isUp(nodes, mouth)),
      'holds',
    ],
    [
      'one that is down starts again at last',
      property('eventually', 'up', (nodes) => said(nodes) === 2 && nodes.every(({ up }) => up)),
      'holds',
    ],
    [
      'a word may be lost with the step that wrote it',
      property('eventually', 'heard', (nodes) => heard(nodes) !== ''),
      'violated',
    ],
  ])('%s', (_, promised, expected) => {
    expect(verdict(talk(2, [promised], crashes)).verdict).toBe(expected);
  });

  it('with a lost disk erase the durable fields', () => {
    const kept = property('always', 'kept', (nodes) => heard(nodes) === '' || said(nodes) > 0);
    const lost = verdict(talk(1, [kept], { faults: { lostDisks: 1 } }));
    expect(lost.verdict).toBe('violated');
    expect(lost.trace?.steps.map(({ text }) => text)).toContain('a crashes, and its disk is lost');
    const twice = property('sometimes', 'twice', (nodes) => heard(nodes) === '1,1,1');
    expect(verdict(talk(3, [twice], { faults: { lostDisks: 1 } })).verdict).toBe('violated');
    expect(verdict(talk(3, [twice], { faults: { lostDisks: 2 } })).verdict).toBe('holds');
  });

  it('spare stable nodes, and are permanent if restarts are off', () => {
    const down = property('sometimes', 'down', (nodes) => !isUp(nodes, mouth));
    const stable = talk(1, [down], crashes);
    const members = stable.members.map((member) => ({ ...member, stable: true }));
    expect(verdict({ ...stable, members }).verdict).toBe('violated');
    const up = property('eventually', 'up', (nodes) => nodes.every((node) => node.up) && said(nodes) > 0);
    expect(verdict(talk(1, [up], { faults: { crashes: 1, restarts: false } })).verdict).toBe('violated');
  });
});

describe('slow disks', () => {
  const slow = { faults: { crashes: 1, slowDisks: true } };
  /** Checks whether the receiver can hold `words` while the sender's counter is only `count`. */
  const remembers = (words: string, count: number) => {
    const all = property('sometimes', 'remembers', (nodes) => {
      const [speaker] = inRole<{ readonly last: number }>(nodes, 'hasty');
      return heard(nodes) === words && nodes.every(({ up }) => up) && speaker?.context.last === count;
    });
    const { members, ...rest } = talk(words.split(',').length, [all], slow);
    const hasty = members.map((each) => (each.address === mouth ? { ...each, role: 'hasty' } : each));
    return verdict({ ...rest, members: hasty });
  };

  it('lose a pending write in a crash, but not the messages sent early', () => {
    const { verdict: found, trace } = remembers('1', 0);
    expect(found).toBe('holds');
    expect(trace?.steps.map(({ text }) => text)).toEqual([
      'mouth@a takes say{nth:0}',
      'ear@b receives Word{number:1} from mouth@a',
      'a crashes',
      'a starts again',
    ]);
  });

  it('write steps in their order, so that a crash loses the last ones', () => {
    const { verdict: found, trace } = remembers('1,2', 1);
    expect(found).toBe('holds');
    expect(trace?.steps.map(({ text }) => text)).toContain('mouth@a has written its next step to its disk');
  });

  it('add no states if every message waits for its write', () => {
    const forgotten = property('sometimes', 'forgotten', (nodes) => heard(nodes) === '1' && said(nodes) === 0);
    const count = (faults: CheckFaults) => verdict(talk(2, [forgotten], { faults })).result.distinct;
    expect(count({ crashes: 1, slowDisks: true })).toBe(count({ crashes: 1 }));
  });
});
