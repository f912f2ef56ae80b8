import { describe, expect, it } from 'vitest';
import { startClock } from '../clock.ts';
import { filterClockSamples, offsetFromSample, sampleFromResponse } from '../filter.ts';
import { Clock } from './support.ts';

const right = () => ({});

describe('§8: the on-wire protocol', () => {
  it('θ = ((T2−T1)+(T3−T4))/2, and δ = (T4−T1)−(T3−T2)', () => {
    const clock = startClock(1_000, 0);
    const t1 = 1_000;
    const t2 = 1_110;
    const t3 = 1_120;
    const at = 30;
    const taken = sampleFromResponse(clock, at, [t1, t2, t3]);
    expect([offsetFromSample(clock, at, taken), taken.delay]).toEqual([100, 20]);
  });

  it('a response that does not match the outstanding request is ignored', () => {
    const clock = new Clock({ s1: () => ({ origin: 17 }) }).run(100);
    expect([clock.state, clock.context.servers[0]?.samples]).toEqual(['NSET', []]);
  });

  it("a clock's stratum is its server's plus 1", () => {
    const clock = new Clock({ s1: () => ({ stratum: 3, refid: 's9' }) }).run(60);
    expect(clock.context.system).toMatchObject({ stratum: 4, refid: 'ntp@s1' });
  });

  it('a server that gets its time from this clock is not followed', () => {
    const clock = new Clock({ s1: () => ({ stratum: 3, refid: 'ntp@me' }) }).run(60);
    expect(clock.state).toBe('NSET');
  });
});

describe("§7.4: the kiss-o'-death", () => {
  const kiss = (refid: string) => () => ({ stratum: 0, refid });

  it.each(['DENY', 'RSTR'])('%s: the server is not asked again', (code) => {
    expect(new Clock({ s1: kiss(code), s2: right }).run(3_600).asked).toMatchObject({ s1: 1 });
  });

  it('RATE: each one halves the rate of requests', () => {
    const clock = new Clock({ s1: (at) => (at < 10_000 ? kiss('RATE')() : {}), s2: right }).run(36_000);
    const { s1 = 0, s2 = 0 } = clock.asked;
    expect(clock.context.servers[0]?.slower).toBe(2);
    expect(s2 / s1).toBeCloseTo(4, 0);
  });
});

describe('§10: the clock filter', () => {
  it('picks the sample with the lowest delay, unless drift has made a newer one more accurate', () => {
    const clock = startClock(0, 0);
    const samples = [9, 4, 5, 3, 8].map((delay, index) => ({ at: 1_000 - index, time: 1_100 + delay, delay }));
    expect(filterClockSamples(clock, 1_000, samples)).toMatchObject({ sampledAt: 997, delay: 3, offset: 106 });
    // After 200 seconds, the clock itself can be off by 3 ms.
    const later = { at: 201_000, time: 201_100, delay: 8 };
    expect(filterClockSamples(clock, 201_000, [later, ...samples])).toMatchObject({ delay: 8, offset: 100 });
  });

  it('limits the effect of a slow return path', () => {
    let polls = 0;
    const clock = new Clock({ s1: () => ({ delays: [2, polls++ % 3 === 2 ? 2 : 200] }) }).run(600);
    expect(Math.abs(clock.error)).toBeLessThan(1);
  });
});

describe('§11.2: selection', () => {
  it('servers that agree outvote one that is wrong', () => {
    const clock = new Clock({ s1: () => ({ ahead: 300 }), s2: right, s3: right }).run(60);
    expect(clock.error).toBeCloseTo(0);
  });

  it('if too few agree, nobody is followed', () => {
    expect(new Clock({ s1: () => ({ ahead: 300 }), s2: right }, { minServers: 2 }).run(600).state).toBe('NSET');
  });
});

describe('§12: the clock discipline', () => {
  it('an offset above 128 ms is a spike until it has lasted 900 s, and is then stepped once', () => {
    const clock = new Clock({ s1: (at) => ({ ahead: at > 2_000_000 ? 300 : 0 }) }, { frequency: 0 }).run(2_000);
    expect([clock.state, clock.steps.length]).toEqual(['SYNC', 1]);
    expect(clock.run(2_800)).toMatchObject({ state: 'SPIK', steps: [0] });
    expect(clock.error).toBeCloseTo(0);
    expect(clock.bound).toBeGreaterThan(300);
    expect(clock.run(7_200)).toMatchObject({ state: 'SYNC', steps: [0, expect.closeTo(300)] });
    expect(clock.error).toBeCloseTo(300);
  });

  it('a shorter spike changes nothing', () => {
    const isSpike = (at: number) => at > 2_000_000 && at < 2_800_000;
    const clock = new Clock({ s1: (at) => ({ ahead: isSpike(at) ? 300 : 0 }) }, { frequency: 0 }).run(7_200);
    expect(clock).toMatchObject({ state: 'SYNC', steps: [0] });
    expect(clock.error).toBeCloseTo(0);
  });

  it('a smaller offset is slewed, with a time constant of 16 polls', () => {
    const clock = new Clock({ s1: (at) => ({ ahead: at > 2_000_000 ? -100 : 0 }) }, { frequency: 0 }).run(2_100);
    const errors = [2_200, 3_000, 4_000, 36_000].map((seconds) => Math.round(clock.run(seconds).error));
    expect(errors).toEqual([-13, -62, -89, -101]);
    expect(clock.steps).toEqual([0]);
  });

  it.each([50, -50])('corrects a drift of %i ppm, and keeps the error within the root distance throughout', (ppm) => {
    const delays = [1, 4, 2, 90, 1.5, 3, 0.5, 20, 5, 2, 1];
    let sent = 0;
    const delay = () => delays[(sent++ * 7) % delays.length] as number;
    // The servers' clocks run fast by this much, relative to the host's.
    const server = (at: number) => ({ delays: [delay(), delay()] as const, ahead: at * ppm * 1e-6 });
    const clock = new Clock({ s1: server, s2: server, s3: server });
    const errors = [];
    for (let seconds = 20; seconds <= 7_200; seconds += 20) {
      const error = Math.abs(clock.run(seconds).error - clock.at * ppm * 1e-6);
      expect(error).toBeLessThan(clock.bound);
      errors.push(error);
    }
    expect(Math.max(...errors)).toBeLessThan(10);
    expect(clock.state).toBe('SYNC');
    expect(Math.abs(clock.context.clock.frequency * 1e6 - ppm)).toBeLessThan(3);
  });
});
