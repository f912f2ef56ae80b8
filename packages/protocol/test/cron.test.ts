/** @module-tag slow */

import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createActor, createMachine, SimulatedClock, setup } from 'xstate';
import { cron } from '../src/cron.ts';
import { deadline, dueAt } from '../src/index.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;
const DAY = 86_400_000;
afterEach(() => void vi.useRealTimers());

function spyOnWarnings() {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return warn;
}

function nextAfter(delay: (args: never) => number, now: number, context = {}): number {
  vi.setSystemTime(now);
  return now + delay({ context } as never);
}

/** The first minute of each local day at which the clocks show the time or a later one. */
function dailyRuns(timeZone: string, time: string, from: number): number[] {
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  const runs = new Map<string, number>();
  for (let at = from - 2 * DAY; at < from + 4 * DAY; at += 15 * MINUTE) {
    const [day, shown] = format.format(at).split(' ') as [string, string];
    if (shown >= time && !runs.has(day)) runs.set(day, at);
  }
  return [...runs.values()];
}

describe('cron', () => {
  it('gives each schedule, zone and second its own next time', () => {
    const start = Date.UTC(2027, 0, 1);
    const utc = cron('0 0 * * *', { timeZone: 'UTC' });
    const tokyo = cron('0 0 * * *', { timeZone: 'Asia/Tokyo' });
    const hourly = cron('0 * * * *', { timeZone: 'UTC' });
    const delays = [-1_000, -1, 0, 999].flatMap((ms) =>
      [utc, tokyo, hourly].map((each) => nextAfter(each, start + ms)),
    );
    const before = [0, 15, 0];
    const after = [24, 15, 1];
    expect(delays.map((time) => (time - start) / HOUR)).toEqual([...before, ...before, ...after, ...after]);
  });

  it.each([
    ['Europe/Berlin', '2027-03-28'],
    ['Europe/Berlin', '2027-10-31'],
    ['America/New_York', '2027-03-14'],
    ['America/New_York', '2027-11-07'],
    ['America/Santiago', '2027-04-04'],
    ['America/Santiago', '2027-09-05'],
    ['Australia/Lord_Howe', '2027-04-04'],
    ['Australia/Lord_Howe', '2027-10-03'],
  ])('runs once a day when the clocks of %s change on %s', (timeZone, day) => {
    const from = Date.parse(day) - DAY;
    for (const time of ['00:00', '01:45', '02:00', '02:15', '03:00', '23:30']) {
      const delay = cron(`${time.split(':').map(Number).reverse().join(' ')} * * *`, { timeZone });
      const runs = dailyRuns(timeZone, time, from);
      for (let now = from; now < from + 2 * DAY; now += 30 * MINUTE)
        expect(nextAfter(delay, now), `${time} after ${now}`).toBe(runs.find((at) => at > now));
    }
  });

  it('does not repeat an hour of a list when the clocks go back', () => {
    const delay = cron('30 2,14 * * *', { timeZone: 'Europe/Berlin' });
    expect(nextAfter(delay, Date.parse('2027-10-31T00:30Z'))).toBe(Date.parse('2027-10-31T13:30Z'));
  });

  it('refuses a question mark outside the day and the weekday', () => {
    for (const expression of ['0 0 3 * * ?', '0 3 ? * MON', '@daily']) cron(expression, { timeZone: 'UTC' });
    expect(() => cron('0 3 * * ? *', { timeZone: 'UTC' })).toThrow(
      'second 0, minute 3, hour *, day *, month ?, weekday *',
    );
  });

  it('takes its expression and zone from the context', () => {
    const delay = cron(({ context }) => context.when, { timeZone: ({ context }) => context.zone });
    expect(nextAfter(delay, 0, { when: '0 18 * * *', zone: 'Asia/Tokyo' })).toBe(9 * HOUR);
    expect(() => nextAfter(delay, 0, { when: '0 18 * * *' })).toThrow('needs a timeZone');
  });

  it.each([
    ['0 3 * *', { timeZone: 'UTC' }, 'is invalid'],
    ['0 24 * * *', { timeZone: 'UTC' }, 'is invalid'],
    ['0 3 * * *', { timeZone: 'Europe/Bonn' }, 'is invalid'],
    ['0 3 30 2 *', { timeZone: 'UTC' }, 'no day that exists'],
    ['2027-01-01T03:00:00', { timeZone: 'UTC' }, 'needs an expression'],
    ['0 3 * * *', { timeZone: 'UTC', catchUp: 'yes' }, 'true or false'],
    ['0 3 * * *', undefined, 'needs a timeZone'],
  ])('refuses %j with %j', (expression, options, text) => {
    const error = expect.objectContaining({ code: 'DELAY_INVALID', message: expect.stringContaining(text) });
    expect(() => cron(expression, options as never)).toThrow(error);
  });
});

it('deadline and cron are ordinary delays under createActor', () => {
  vi.useFakeTimers({ now: 0 });
  const machine = setup({
    types: { context: {} as { endsAt: Date } },
    delays: { end: deadline(({ context }) => context.endsAt), nightly: cron('0 3 * * *', { timeZone: 'UTC' }) },
  }).createMachine({
    context: { endsAt: new Date(DAY) },
    initial: 'trial',
    states: { trial: { after: { end: 'ended' } }, ended: { after: { nightly: 'erased' } }, erased: {} },
  });
  const changes: unknown[] = [];
  const actor = createActor(machine).start();
  actor.subscribe(({ value }) => changes.push([value, Date.now()]));
  vi.advanceTimersByTime(2 * DAY);
  expect(changes).toEqual([
    ['ended', DAY],
    ['erased', DAY + 3 * HOUR],
  ]);
});

describe('under createActor', () => {
  const waiting = (due: unknown) =>
    createMachine(
      { initial: 'a', states: { a: { after: { due: 'b' }, on: { LEAVE: 'c' } }, b: {}, c: {} } },
      { delays: { due: due as never } },
    );

  it('a schedule has a due time, and other events have none', () => {
    vi.useFakeTimers({ now: 0 });
    const times: unknown[] = [];
    const machine = createMachine(
      { initial: 'a', states: { a: { after: { due: 'b' } }, b: { entry: ({ event }) => times.push(dueAt(event)) } } },
      { delays: { due: cron('0 3 * * *', { timeZone: 'UTC' }) } },
    );
    createActor(machine).start();
    vi.advanceTimersByTime(DAY);
    expect([times, dueAt({ type: 'PAY' })]).toEqual([[3 * HOUR], undefined]);
  });

  it('SimulatedClock gets a warning that names what works', () => {
    const warn = spyOnWarnings();
    createActor(waiting(deadline(() => DAY)), { clock: new SimulatedClock() }).start();
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/CLOCK_UNSUPPORTED.*createVirtualClock/)]]);
  });

  it.each([
    [deadline(() => 365 * DAY), 365 * DAY],
    [cron('0 0 1 * *', { timeZone: 'UTC' }), 31 * DAY],
  ])('a time beyond the 24.8 days of setTimeout is kept (%#)', (due, ms) => {
    vi.useFakeTimers({ now: 0 });
    const own = setTimeout;
    const clock = new SimulatedClock();
    const other = { setTimeout: clock.setTimeout.bind(clock), clearTimeout: clock.clearTimeout.bind(clock) };
    const actors = [{}, { clock: other }].map((options) => createActor(waiting(due), options).start());
    const valuesAfter = (step: number) => {
      vi.advanceTimersByTime(step);
      clock.increment(step);
      return actors.map((actor) => actor.getSnapshot().value);
    };
    expect([valuesAfter(ms - 1), valuesAfter(20)]).toEqual([
      ['a', 'a'],
      ['b', 'b'],
    ]);
    expect([vi.getTimerCount(), setTimeout]).toEqual([0, own]);
  });

  it.each([365 * DAY, Infinity])('a deadline at %i ends with its state', (at) => {
    vi.useFakeTimers({ now: 0 });
    const actor = createActor(waiting(deadline(() => at))).start();
    vi.advanceTimersByTime(100 * DAY);
    actor.send({ type: 'LEAVE' });
    expect([actor.getSnapshot().value, vi.getTimerCount()]).toEqual(['c', 0]);
  });

  it('a timer that is a millisecond early waits for its time', () => {
    vi.useFakeTimers({ now: 1 });
    const actor = createActor(waiting(deadline(() => DAY))).start();
    vi.setSystemTime(0);
    vi.advanceTimersByTime(DAY - 1);
    expect(actor.getSnapshot().value).toBe('a');
    vi.advanceTimersByTime(2);
    expect(actor.getSnapshot().value).toBe('b');
  });
});
