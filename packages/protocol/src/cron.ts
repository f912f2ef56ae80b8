// This module has its own entry, so that only apps with a schedule load the library.

import { checkOptions, type DelayArguments, delayUntil, describeError, SynodError } from '@synod/statechart/internal';
import { Cron } from 'croner';
import type { EventObject, MachineContext } from 'xstate';

type Text<TContext, TEvent> = string | ((args: DelayArguments<TContext, TEvent>) => string);

/**
 * A delay that ends at the next time of a cron expression: `delays: { nightly: cron('0 3 * * *', { timeZone:
 * 'Europe/Berlin' }) }`. Like any delay, it starts when its state is entered. In `after` of an entity, a stored machine
 * or a spawned actor, it starts again as long as that state stays active.
 * The expression has five fields, or six with the seconds first.
 * @throws SynodError `DELAY_INVALID`.
 */
export function cron<TContext extends MachineContext, TEvent extends EventObject>(
  expression: Text<TContext, TEvent>,
  options: {
    /** The name of an IANA time zone, such as `America/New_York` or `UTC`. */
    readonly timeZone: Text<TContext, TEvent>;
    /**
     * Makes up for missed times, each once and in order: the timer starts with the first time that has not fired, even
     * if that has passed. This includes the times that pass in other states, such as a pause; skip those with a guard
     * on `dueAt(event)`. It needs an entity or a spawned actor, and a name in `delays` that one timer uses at a time.
     * Default false: missed times are skipped, and logged as `SCHEDULE_SKIPPED`.
     */
    readonly catchUp?: boolean;
  },
): (args: DelayArguments<TContext, TEvent>) => number {
  checkOptions('cron', options ?? {}, 'timeZone catchUp');
  const { timeZone, catchUp = false } = options ?? {};
  if (typeof catchUp !== 'boolean') throw invalid('needs true or false as catchUp');
  // Checks the parts that do not depend on the context at once.
  nextTime(
    typeof expression === 'function' ? '@daily' : expression,
    typeof timeZone === 'function' ? 'UTC' : timeZone,
    0,
  );
  const dueAt = (args: DelayArguments<TContext, TEvent>, now: number) =>
    nextTime(
      typeof expression === 'function' ? expression(args) : expression,
      typeof timeZone === 'function' ? timeZone(args) : timeZone,
      now,
    );
  const isFixed = typeof expression === 'string' && typeof timeZone === 'string';
  return delayUntil(Object.assign(dueAt, { isSchedule: true as const, isFixed, catchUp }));
}

const invalid = (why: string, cause?: unknown) =>
  new SynodError('DELAY_INVALID', `The cron schedule ${why}.`, { cause });

/** Recent results. When a schedule falls due for many actors, they all ask for the same one. */
const nextTimes = new Map<string, number>();
const MAX_NEXT_TIMES = 1_000;

function nextTime(expression: unknown, timezone: unknown, now: number): number {
  // The library would take a text with a colon as a date, and a missing zone as that of the computer.
  if (typeof expression !== 'string' || expression.includes(':'))
    throw invalid('needs an expression such as "0 3 * * *"');
  if (typeof timezone !== 'string' || timezone === '')
    throw invalid('needs a timeZone such as "Europe/Berlin" or "UTC"');
  // A schedule has only whole seconds.
  const key = `${expression}:${timezone}:${Math.floor(now / 1_000)}`;
  const known = nextTimes.get(key);
  if (known !== undefined) return known;
  checkQuestionMarks(expression);
  let next: Date | null;
  try {
    // With this rule, a list of hours does not run twice when the clocks go back.
    const schedule = new Cron(expression, { timezone, mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' });
    next = schedule.nextRun(new Date(now));
  } catch (cause) {
    throw invalid(`"${expression}" in "${timezone}" is invalid: ${describeError(cause).replace(/\.$/, '')}`, cause);
  }
  if (!next) throw invalid(`"${expression}" names no day that exists`);
  if (nextTimes.size >= MAX_NEXT_TIMES) nextTimes.clear();
  nextTimes.set(key, next.getTime());
  return next.getTime();
}

const FIELDS = ['second', 'minute', 'hour', 'day', 'month', 'weekday'];

/** Other dialects allow `?` only for the day and the weekday. Elsewhere, it shows that the fields are shifted. */
function checkQuestionMarks(expression: string): void {
  const values = expression.trim().split(/\s+/);
  const names = FIELDS.slice(-values.length);
  if (!names.some((name, at) => values[at] === '?' && !name.endsWith('day'))) return;
  const reading = names.map((name, at) => `${name} ${values[at]}`).join(', ');
  throw invalid(
    `"${expression}" would be read as ${reading}. If it comes from AWS, remove its last field, the year, and write weekdays as names. Otherwise, write * for ?`,
  );
}
