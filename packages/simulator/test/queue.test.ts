import { streamOf } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { EventQueue, ScheduledEvent } from '../src/queue.ts';

const drain = (queue: EventQueue): ScheduledEvent[] => {
  const all: ScheduledEvent[] = [];
  for (let next = queue.pop(); next; next = queue.pop()) all.push(next);
  return all;
};

describe('the event queue', () => {
  it('pops by time, then by insertion order', () => {
    const queue = new EventQueue();
    const stream = streamOf(7, 'queue');
    for (let target = 0; target < 1_000; target++) {
      queue.push(new ScheduledEvent('deliver', stream.integer(0, 20), target));
    }
    const order = drain(queue).map(({ at, target }) => [at, target] as const);
    expect(order).toEqual([...order].sort(([a, first], [b, second]) => a - b || first - second));
    expect(new Set(order.map(([at]) => at)).size).toBe(21);
  });
});
