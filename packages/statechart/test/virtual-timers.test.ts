import { VirtualTimers } from '@synod/statechart/internal';
import { expect, it } from 'vitest';

it('virtual timers fire by due time and then in the order of setting; an invalid delay counts as 0', () => {
  const timers = new VirtualTimers();
  const fired: string[] = [];
  const set = (name: string, ms: number) => timers.setTimeout(() => fired.push(`${name}@${timers.now}`), ms);
  set('never', Number.POSITIVE_INFINITY);
  set('first', 10);
  set('second', 10);
  set('negative', -1);
  set('NaN', Number.NaN);
  timers.clearTimeout(set('cancelled', 5));
  timers.advance(20);
  expect(fired).toEqual(['negative@0', 'NaN@0', 'first@10', 'second@10']);
  expect(timers).toMatchObject({ now: 20, pending: 1 });
});
