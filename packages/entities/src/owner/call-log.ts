import type { Timer } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { EntitySettings } from '../settings/settings.ts';
import { createErrorPattern, describeCauses } from '../shared/error-texts.ts';
import { entityLabel } from '../shared/errors.ts';

/** The log tells this many causes of one actor apart, by this many characters. Further ones count together. */
const MAX_CAUSES = 10;
const MAX_TEXT_LENGTH = 500;

/** A cause is forgotten after this many milliseconds without a failure. */
const FORGET_MS = 3_600_000;

/** The ids of abandoned calls are gathered for this many milliseconds, or until they fill a line of the log. */
const GATHER_MS = 5_000;
const MAX_IDS_LENGTH = 1_200;

function textOf(error: unknown): string {
  const cause = describeCauses(error);
  return `${describeError(error).slice(0, MAX_TEXT_LENGTH)}${cause ? ` (cause: ${cause.slice(0, MAX_TEXT_LENGTH)})` : ''}`;
}

/** Logs the failed and abandoned calls of a host's promises, without a line for each call. */
export class CallLog {
  readonly #settings: EntitySettings;
  readonly #patternOf: ReturnType<typeof createErrorPattern>;
  /** By the name of the actor, and then by the pattern of the error. The causes beyond the limit have no pattern. */
  readonly #failures = new Map<string, Map<string | undefined, { count: number; at: number }>>();
  /** The quoted ids that have yet to be logged, by the text that precedes them. */
  readonly #abandoned = new Map<string, string>();
  #timer: Timer | undefined;

  constructor(settings: EntitySettings) {
    this.#settings = settings;
    this.#patternOf = createErrorPattern(settings.name);
  }

  /** Logs the 1st, 10th, 100th … failure of each cause. `redacted` returns the error without its secrets. */
  failed(actor: string, id: string, error: unknown, redacted: () => unknown): void {
    const { clock, name, warn } = this.#settings;
    const now = clock.now();
    const causes = this.#failures.get(actor) ?? new Map<string | undefined, { count: number; at: number }>();
    this.#failures.set(actor, causes);
    for (const [key, { at }] of causes) if (at <= now - FORGET_MS) causes.delete(key);
    const pattern = this.#patternOf(textOf(error), id);
    const key = causes.has(pattern) || causes.size < MAX_CAUSES ? pattern : undefined;
    const count = (causes.get(key)?.count ?? 0) + 1;
    causes.set(key, { count, at: now });
    if (!/^10*$/.test(String(count))) return;
    const logged = redacted();
    const cause = key === undefined ? 'further causes' : 'one cause';
    const which = count === 1 ? 'has failed for' : `has failed ${count} times with ${cause}, last for`;
    warn(
      'ENTITY_PROMISE_FAILED',
      `The promise "${actor}" ${which} ${entityLabel(name, id)}: ${textOf(logged)}`,
      logged,
    );
  }

  /** Logs the first id of a `text` at once, and the following ones together. */
  abandoned(text: string, id: string): void {
    const quoted = JSON.stringify(id);
    const earlier = this.#abandoned.get(text);
    const ids = earlier ? `${earlier}, ${quoted}` : quoted;
    const isDue = earlier === undefined || ids.length > MAX_IDS_LENGTH;
    if (isDue) this.#logAbandoned(text, ids);
    this.#abandoned.set(text, isDue ? '' : ids);
    this.#timer ??= this.#settings.clock.setTimer(() => this.flush(), GATHER_MS);
  }

  flush(): void {
    this.#timer = void this.#timer?.cancel();
    for (const [text, ids] of this.#abandoned) if (ids) this.#logAbandoned(text, ids);
    this.#abandoned.clear();
  }

  #logAbandoned(text: string, ids: string): void {
    this.#settings.warn('ENTITY_PROMISE_ABANDONED', `${text} Ids: ${ids}.`);
  }
}
