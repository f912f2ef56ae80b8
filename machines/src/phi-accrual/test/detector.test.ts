import { createEngine, type Effect } from '@synod/statechart';
import { describe, expect, it } from 'vitest';
import type { PhiInput } from '../context.ts';
import { phi } from '../index.ts';
import { phiMachine } from '../machine.ts';

const engine = createEngine(phiMachine);

/** A detector on a clock that the test advances. */
class Detector {
  snapshot;
  readonly told: string[] = [];
  readonly answers: number[] = [];
  #timer: { readonly at: number; readonly event: { readonly type: string } } | undefined;
  now = 0;

  constructor(input: Partial<PhiInput> = {}) {
    const first = engine.initial({ self: 'phi@q', seed: 1, watched: 'heart@p', ...input });
    this.snapshot = first.snapshot;
    this.#take(first.effects);
  }

  get context() {
    return this.snapshot.context;
  }

  /** The time at which the next threshold is reached without another heartbeat. */
  get dueAt(): number | undefined {
    return this.#timer?.at;
  }

  beat(at: number, life = 1, from = 'heart@p'): this {
    this.until(at);
    return this.#step({ type: 'Heartbeat', life, from, at });
  }

  /** Queries φ. The default time is now, before any overdue timer fires. */
  ask(at?: number): number | undefined {
    if (at !== undefined) this.until(at);
    this.#step({ type: 'detector.query', at: this.now });
    return this.answers.at(-1);
  }

  until(at: number): this {
    while (this.#timer && this.#timer.at <= at) {
      const { event, at: due } = this.#timer;
      this.#timer = undefined;
      this.now = due;
      this.#step({ ...event, at: due });
    }
    this.now = at;
    return this;
  }

  /** Pauses the detector until the given time: no timer fires, and messages queue up. */
  standStill(until: number): this {
    this.now = until;
    return this;
  }

  /** Fires the overdue timer. */
  wake(): this {
    const { event } = this.#timer ?? { event: { type: 'none' } };
    this.#timer = undefined;
    return this.#step({ ...event, at: this.now });
  }

  /** Processes the queued messages. */
  read(life = 1): this {
    return this.#step({ type: 'Heartbeat', life, from: 'heart@p', at: this.now });
  }

  #step(event: object): this {
    const next = engine.step(this.snapshot, event as never);
    this.snapshot = next.snapshot;
    this.#take(next.effects);
    return this;
  }

  #take(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'cancelTimer') this.#timer = undefined;
      if (effect.kind === 'setTimer') this.#timer = { at: this.now + effect.delayMs, event: effect.event };
      if (effect.kind !== 'emit') continue;
      if (effect.event.type === 'phi') this.answers.push((effect.event as unknown as { phi: number }).phi);
      else this.told.push(`${effect.event.type} ${Math.round(this.now)}`);
    }
  }
}

/** Heartbeats each second, from 0 on. */
const regular = (count: number, input: Partial<PhiInput> = {}) => {
  const detector = new Detector({ firstEstimateMs: 1_000, minDeviationMs: 100, ...input });
  for (let beat = 0; beat < count; beat++) detector.beat(1_000 * beat);
  return detector;
};

describe('the detector as a chart', () => {
  it('a regular process is trusted, suspected at φ = 8, and reported as failed at φ = 16', () => {
    const detector = regular(300, { threshold: 8, failThreshold: 16 });
    const last = detector.context.lastAt ?? 0;
    expect(detector.until(last + 5_000).told).toHaveLength(2);
    const [suspected, failed] = detector.told.map((each) => Number(each.split(' ')[1]) - last);
    expect(detector.told.map((each) => each.split(' ')[0])).toEqual(['suspected', 'failed']);
    // 5.61 and 8.22 deviations of a normal distribution.
    expect(suspected).toBe(1_561);
    expect(failed).toBe(1_822);
  });

  it('a query returns φ', () => {
    const detector = regular(300);
    const last = detector.context.lastAt ?? 0;
    expect(detector.ask(last + 1_000)).toBeCloseTo(0.3, 2);
    expect(detector.ask(last + 1_400)).toBeCloseTo(4.5, 1);
    expect(phi(detector.context, last + 1_400)).toBe(detector.answers.at(-1));
  });

  it('before the first heartbeat φ is 0, but a process that sends none is eventually suspected', () => {
    const detector = new Detector();
    expect(detector.ask(500)).toBe(0);
    expect(detector.until(60_000).told.map((each) => each.split(' ')[0])).toEqual(['suspected', 'failed']);
    expect(detector.ask(60_000)).toBeGreaterThan(1_000);
  });

  it.each([
    ['after heartbeats', regular(300)],
    ['without any', new Detector()],
  ])('φ agrees with the state at any moment, %s', (_, detector) => {
    const last = detector.context.lastAt ?? 0;
    const of = { alive: [0, 8], suspected: [8, 16], failed: [16, Number.POSITIVE_INFINITY] };
    for (let at = last; at < last + 4_000; at += 7) {
      const answer = detector.ask(at) as number;
      const [least, most] = of[detector.snapshot.value as 'alive'] as [number, number];
      expect(answer).toBeGreaterThanOrEqual(least);
      expect(answer).toBeLessThanOrEqual(most);
    }
    expect(detector.snapshot.value).toBe('failed');
  });

  it('a heartbeat ends a suspicion', () => {
    expect(regular(10).until(20_000).beat(20_000).told.at(-1)).toBe('trusted 20000');
  });

  it('the more irregular the heartbeats, the longer it waits', () => {
    const detector = new Detector();
    let at = 0;
    for (let beat = 0; beat < 200; beat++) {
      at += beat % 2 === 0 ? 500 : 1_500;
      detector.beat(at);
    }
    expect((detector.dueAt ?? 0) - at).toBeGreaterThan(3_500);
  });

  it('an acceptable pause delays the thresholds by its length', () => {
    const wait = (acceptablePauseMs: number) => {
      const detector = regular(300, { acceptablePauseMs });
      return (detector.dueAt ?? 0) - (detector.context.lastAt ?? 0);
    };
    expect(wait(3_000) - wait(0)).toBeCloseTo(3_000, 1);
  });

  it('the window holds the last intervals only', () => {
    const detector = regular(50, { windowSize: 10 });
    for (let beat = 0; beat <= 10; beat++) detector.beat(100_000 + 2_000 * beat);
    expect(detector.context.intervals).toHaveLength(10);
    expect(detector.context.intervals.slice(1)).toEqual(Array(9).fill(2_000));
  });

  it('the downtime of a process is not sampled', () => {
    const { intervals, life, lastAt } = regular(50).beat(500_000, 2).context;
    expect({ intervals, life, lastAt }).toEqual({ intervals: [750, 1_250], life: 2, lastAt: 500_000 });
  });

  it('an outage is not sampled, so the next crash is detected as fast as before', () => {
    const detector = regular(300);
    const wait = () => (detector.dueAt ?? 0) - (detector.context.lastAt ?? 0);
    const before = wait();
    const last = detector.context.lastAt ?? 0;
    expect(detector.beat(last + 60_000).told).toHaveLength(3);
    expect(wait()).toBe(before);
    expect(detector.beat(last + 61_000).context.intervals).toHaveLength(200);
  });

  it('an acceptable pause is sampled', () => {
    const detector = regular(50, { acceptablePauseMs: 30_000 });
    const last = detector.context.lastAt ?? 0;
    expect(detector.beat(last + 35_000).context.intervals.at(-1)).toBe(35_000);
  });

  it('accepts a lower incarnation, as after a disk loss, only once the higher one has stopped sending heartbeats', () => {
    const detector = new Detector().beat(0, 5).beat(1_000, 5);
    expect(detector.beat(1_100, 1).context.life).toBe(5);
    expect(detector.until(10_000).told).toHaveLength(2);
    expect(detector.beat(10_000, 1).told.at(-1)).toBe('trusted 10000');
    expect(detector.beat(11_000, 1).beat(12_000, 1).told).toHaveLength(3);
  });

  it.each([
    { what: 'of a life that is over', life: 1, from: 'heart@p' },
    { what: 'of another process', life: 2, from: 'heart@x' },
  ])('a heartbeat $what is ignored', ({ life, from }) => {
    const detector = new Detector().beat(0, 2);
    const { context } = detector;
    expect(detector.beat(500, life, from).context).toEqual(context);
  });
});

describe('a detector whose own process was paused', () => {
  const pauses = [2, 5, 10, 60, 199, 250].map((seconds) => ({ seconds }));

  it.each(pauses)('for $seconds s does not sample queued heartbeats, and suspects nobody', ({ seconds }) => {
    const detector = regular(300);
    const { intervals } = detector.context;
    detector.standStill(299_000 + 1_000 * seconds);
    for (let beat = 0; beat < seconds; beat++) detector.read();
    expect(detector.context.intervals).toBe(intervals);
    for (let beat = 300 + seconds; beat < 900; beat++) detector.beat(1_000 * beat);
    expect(detector.told).toEqual([]);
  });

  it.each(pauses)('for $seconds s without queued heartbeats restarts the silence timer', ({ seconds }) => {
    const detector = regular(300).standStill(299_500 + 1_000 * seconds);
    expect(detector.ask()).toBe(0);
    detector.wake().beat(detector.now + 500);
    expect(detector.told).toEqual([]);
  });

  it('restarts the silence timer only once, so it detects a crash even if timers are always late', () => {
    const detector = regular(300).standStill(400_000).wake().standStill(500_000).wake();
    expect(detector.told).toEqual(['suspected 500000']);
    expect(detector.standStill(600_000).wake().standStill(700_000).wake().told.at(-1)).toMatch('failed');
  });
});
