import { createPayloads, createSubject } from '@synod/testgen';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { LogValidator, parseMapping } from '../src/log/index.ts';
import { rejectUnfilledPlaceholders } from '../src/log/mapping.ts';
import type { Observation } from '../src/log/observation.ts';

const door = createMachine({
  initial: 'shut',
  context: { people: 0, code: '007' },
  states: {
    shut: { on: { OPEN: 'open', LOCK: { guard: ({ context }) => context.people > 0, target: 'locked' } } },
    open: {
      after: { 5000: 'shut' },
      on: {
        ENTER: { actions: assign({ people: ({ context, event }) => context.people + event.count }) },
        BREAK: { actions: assign(() => JSON.parse('{')) },
      },
    },
    locked: { type: 'final' },
  },
});
const subject = createSubject(door);
const payloads = createPayloads(door, { events: { ENTER: [{ count: 1 }] } });

function verdictOf(observations: readonly (Observation | undefined)[]) {
  const validator = new LogValidator(subject, payloads);
  for (const each of observations) validator.next(each);
  return validator.verdict();
}

/** Validates lines of text, or objects as JSON lines, with a mapping of one rule. */
function judge(rule: object, ...lines: readonly (string | object)[]) {
  const mapping = parseMapping({ lines: [{ ...(!('match' in rule) && { when: {} }), ...rule }] });
  const verdict = verdictOf(
    lines.map((line) => mapping(typeof line === 'string' ? line : JSON.stringify(line)) as Observation),
  );
  rejectUnfilledPlaceholders(mapping.uses(), verdict);
  return verdict;
}

const invalid = (text: string) =>
  expect.objectContaining({ code: 'MAPPING_INVALID', message: expect.stringContaining(text) });

describe('a template for which no line has a value', () => {
  it.each([{ state: '{sate}' }, { at: '{sate}' }, { actor: 'door {sate}' }, { context: { people: '{sate}' } }])(
    'is refused: %j',
    (rule) => {
      expect(() => judge({ event: '{event}', ...rule }, { event: 'OPEN' })).toThrow(invalid('{sate}'));
    },
  );

  it('is accepted if it is optional', () => {
    expect(judge({ event: '{event}', state: '{state?}' }, { event: 'OPEN' }).valid).toBe(true);
  });

  it('is refused in an event only if the machine needed the field', () => {
    const rule = { event: { type: '{event}', count: '{cuont}' } };
    expect(judge(rule, { event: 'OPEN' }).valid).toBe(true);
    expect(() => judge(rule, { event: 'OPEN' }, { event: 'ENTER', count: 5 })).toThrow(invalid('{cuont}'));
  });
});

describe('a template', () => {
  it('finds fields with dots in their names', () => {
    const rule = { when: { 'log.app': 'door' }, event: '{event}', state: '{at.door.state}' };
    expect(judge(rule, { 'log.app': 'door', event: 'OPEN', at: { 'door.state': 'shut' } }).misfit?.code).toBe(
      'STATE_DIFFERS',
    );
  });

  it('may fill a field that is called "match" or "when"', () => {
    expect(judge({ context: { match: '{n}' } }, { n: 1 }).misfit?.code).toBe('CONTEXT_DIFFERS');
  });

  it("without a type converts text to the type of the machine's field", () => {
    const rule = {
      match: '(?<event>\\w+) (?<count>\\d+) (?<people>\\d+) (?<code>\\d+)',
      event: { type: '{event}', count: '{count}' },
      context: { people: '{people}', code: '{code}' },
    };
    expect(judge(rule, 'OPEN 0 0 007', 'ENTER 2 2 007', 'ENTER 3 5 007').valid).toBe(true);
    expect(judge(rule, 'OPEN 0 1 007').valid).toBe(false);
    expect(judge(rule, 'OPEN 0 0 7').valid).toBe(false);
    expect(judge({ context: { people: '{people}' } }, { people: '0' }).valid).toBe(false);
  });

  it.each([
    ['number', '-1.5', -1.5],
    ['boolean', 'false', false],
    ['json', '[1]', [1]],
    ['string', 7, '7'],
  ])('with the type %s converts %j', (type, value, converted) => {
    const mapping = parseMapping({ lines: [{ when: {}, context: { it: `{it:${type}}` } }] });
    expect(mapping(JSON.stringify({ it: value }))).toEqual({ context: { it: converted } });
    if (type !== 'string') expect(() => mapping('{"it":""}')).toThrow(invalid(`{it:${type}}`));
  });
});

describe('a time', () => {
  const timesOf = (timeFormat: string | undefined, ...times: unknown[]) => {
    const mapping = parseMapping({ timeFormat, lines: [{ when: {}, at: '{at}' }] });
    return times.map((at) => (mapping(JSON.stringify({ at })) as Observation).at);
  };

  it.each([
    [undefined, '2026-03-01 10:00:00,120Z'],
    [undefined, '2026/03/01 10:00:00.120 +0000'],
    [undefined, 'Sun, 01 Mar 2026 10:00:00.120 GMT'],
    [undefined, '01-Mar-2026 10:00:00.120 GMT'],
    [undefined, '1772359200.120'],
    [undefined, 1772359200120],
    [undefined, 1772359200120000],
    ['seconds', 1772359200.12],
    ['nanoseconds', '1772359200120000000'],
    ['DD.MM.YYYY HH:mm:ss,SSS', '01.03.2026 10:00:00,12'],
    ['[DD/MMM/YYYY:HH:mm:ss.SSS Z]', '[01/Mar/2026:11:30:00.120 +0130]'],
  ])('is read in the format %s: %s', (format, time) => {
    expect(timesOf(format, time)[0]).toBeCloseTo(1772359200120, 1);
  });

  it('without a date rolls over to the next day at midnight', () => {
    const [before = 0, after = 0] = timesOf('HH:mm:ss', '23:59:59', '00:00:01');
    expect(after - before).toBe(2_000);
  });

  it.each([
    [undefined, '10:00:00'],
    [undefined, '04.03.2026 23:59:58'],
    [undefined, '04/03/2026 23:59:58'],
    [undefined, '04-03-26 23:59:58'],
    [undefined, 'Mar 4 23:59:58 -0100'],
    [undefined, 'worker 1'],
    [undefined, ''],
    ['seconds', 'noon'],
    ['MM/DD HH:mm', '13/01 10:00'],
  ])('is refused in the format %s: "%s"', (format, time) => {
    expect(() => timesOf(format, time)).toThrow(invalid(`"${time}"`));
  });

  it('is refused if its format is unknown, or a function gives NaN', () => {
    expect(() => timesOf('%H:%M')).toThrow(invalid('timeFormat'));
    expect(() => verdictOf([{ state: 'shut', at: Number.NaN }])).toThrow(invalid('NaN'));
  });
});

describe('the verdict', () => {
  const event = (type: string, at = 0): Observation => ({ event: { type }, at });

  it('counts the compared events, states and fields, and is invalid if there are none', () => {
    const { compared } = verdictOf([{ ...event('OPEN'), state: 'open', context: { people: 0, code: '007' } }]);
    expect(compared).toEqual({ events: 1, states: 1, fields: 2, times: 1 });
    expect(verdictOf([]).valid).toBe(false);
    expect(verdictOf([{ actor: 'a', at: 1, context: {} }]).valid).toBe(false);
  });

  it.each([
    ['takes LOCK in shut, but the guard of each transition for it is false', [event('LOCK')]],
    ['takes ENTER in shut, but its chart has no transition', [event('OPEN'), event('ENTER', 60_000)]],
    ['takes BREAK in open, but its machine throws', [event('OPEN'), event('BREAK')]],
  ])('names the cause: %s', (cause, log) => {
    expect(verdictOf(log).misfit?.message).toContain(cause);
  });
});
