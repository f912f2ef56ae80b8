import { describeIssues } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import type { LogVerdict } from './log-validator.ts';
import type { Observation } from './observation.ts';
import {
  fillTemplate,
  invalidMappingError,
  type LineValues,
  type Placeholder,
  TYPE_PARSERS,
  valueAtPath,
} from './template.ts';
import { TimeReader } from './time.ts';

const text = v.string();
const record = v.record(text, v.unknown());

const ruleSchema = v.strictObject({
  /** For lines that are JSON: the values that certain paths must have. */
  when: v.optional(v.record(text, v.union([text, v.number(), v.boolean(), v.null()]))),
  /** For text lines: a regular expression. Templates refer to its named groups. */
  match: v.optional(text),
  actor: v.optional(text),
  start: v.optional(v.strictObject({ input: v.optional(v.unknown()) })),
  event: v.optional(v.union([text, v.looseObject({ type: text })])),
  outcome: v.optional(record),
  state: v.optional(v.union([text, record])),
  context: v.optional(record),
  at: v.optional(text),
  timeFormat: v.optional(text),
});
const mappingSchema = v.strictObject({
  timeFormat: v.optional(text),
  lines: v.pipe(v.array(ruleSchema), v.minLength(1)),
});

type Rule = v.InferOutput<typeof ruleSchema>;

/** Usage statistics of one mapping rule. */
export interface RuleUse {
  /** Number of lines that the rule matched. */
  readonly lines: number;
  /** The placeholders for which none of these lines has a value, except optional ones. */
  readonly unfilled: readonly Pick<Placeholder, 'place' | 'text'>[];
  /** The rule's time format, if it was given or was detected from numeric times. */
  readonly timeFormat?: string;
}

/** A declarative mapping. It keeps counts and the last timestamp, so use a new one for each log. */
export interface DataMapping {
  /** @throws SynodError `MAPPING_INVALID` for a time or a typed value that cannot be read. */
  (line: string): Observation | undefined;
  /** Returns the usage statistics of each rule. */
  uses(): readonly RuleUse[];
}

/**
 * Parses a declarative mapping. Each rule selects lines and turns them into observations; the first matching rule
 * applies. In a template, `{path}` is a value of the line: the value itself if it stands alone, or its text inside a
 * longer string.
 * @throws SynodError `MAPPING_INVALID`, naming the invalid part.
 */
export function parseMapping(value: unknown): DataMapping {
  const result = v.safeParse(mappingSchema, value);
  if (!result.success) throw invalidMappingError(describeIssues(result.issues as never));
  const { timeFormat, lines } = result.output;
  const common = new TimeReader(timeFormat);
  const rules = lines.map(
    (rule, index) =>
      new RuleReader(rule, index, rule.timeFormat === undefined ? common : new TimeReader(rule.timeFormat)),
  );
  const mapping = (line: string): Observation | undefined => {
    for (const rule of rules) {
      const observation = rule.read(line);
      if (observation) return observation;
    }
    return undefined;
  };
  return Object.assign(mapping, { uses: () => rules.map((rule) => rule.use) });
}

/**
 * Throws if a placeholder had no value in any line of the log, because its field was then never compared. A field of
 * an event counts only if the validator had to guess it: a log need not contain the events that have the field.
 * @throws SynodError `MAPPING_INVALID`.
 */
export function rejectUnfilledPlaceholders(uses: readonly RuleUse[], { guessed }: Pick<LogVerdict, 'guessed'>): void {
  for (const [index, { unfilled }] of uses.entries()) {
    for (const { place, text } of unfilled) {
      const [part, field = 'type'] = place.split('.');
      if (part === 'event' && field !== 'type' && !guessed.includes(field)) continue;
      throw invalidMappingError(
        `no line has a value for ${text} of lines.${index}.${place}; correct the name, or write ${text.slice(0, -1)}?} if a log may lack it`,
      );
    }
  }
}

class RuleReader {
  readonly #templates: object;
  readonly #isText: boolean;
  readonly #valuesOf: (line: string) => LineValues | undefined;
  readonly #times: TimeReader | undefined;
  #lines = 0;
  #unfilled: readonly Placeholder[] | undefined;

  constructor(rule: Rule, index: number, times: TimeReader) {
    const { when: _, timeFormat: __, match, ...templates } = rule;
    this.#templates = templates;
    this.#isText = match !== undefined;
    this.#valuesOf = readerOf(rule, index);
    this.#times = rule.at === undefined ? undefined : times;
  }

  get use(): RuleUse {
    const unfilled = (this.#unfilled ?? []).map(({ place, text }) => ({ place, text }));
    const timeFormat = this.#times?.format;
    return { lines: this.#lines, unfilled, ...(timeFormat !== undefined && { timeFormat }) };
  }

  /** Returns undefined if the rule does not match the line. */
  read(line: string): Observation | undefined {
    const facts = this.#valuesOf(line);
    if (!facts) return undefined;
    const found: Placeholder[] = [];
    const { actor, event, at, ...rest } = fillTemplate(this.#templates, facts, found) as Omit<
      Observation,
      'event' | 'at'
    > &
      Pick<Rule, 'event' | 'at'>;
    this.#lines++;
    const missing = found.filter(({ value, isOptional }) => value === undefined && !isOptional);
    this.#unfilled = (this.#unfilled ?? missing).filter(({ place, text }) =>
      missing.some((each) => each.place === place && each.text === text),
    );
    const untyped = found
      .filter(({ isUntyped, place }) => this.#isText && isUntyped && /^(context\.|event\.(?!type$))/.test(place))
      .map(({ place }) => place);
    const sent = typeof event === 'string' ? { type: event } : event;
    return {
      ...rest,
      ...(actor !== undefined && { actor: String(actor) }),
      ...(sent?.type !== undefined && { event: sent }),
      ...(this.#times && at !== undefined && { at: this.#times.read(at) }),
      ...(untyped.length > 0 && { untyped }),
    };
  }
}

/** Creates a function that extracts the values of a line, or returns undefined if the rule does not match. */
function readerOf({ when, match }: Rule, index: number): (line: string) => LineValues | undefined {
  if ((when === undefined) === (match === undefined))
    throw invalidMappingError(
      `lines.${index} needs either "when", for JSON lines, or "match", a regular expression for text lines`,
    );
  if (match !== undefined) {
    const pattern = patternOf(match, index);
    return (line) => {
      // Trailing spaces are invisible, so a pattern need not allow for them.
      const found = pattern.exec(line) ?? pattern.exec(line.trimEnd());
      return found ? { ...found.groups } : undefined;
    };
  }
  const conditions = Object.entries(when ?? {});
  return (line) => {
    const facts = TYPE_PARSERS.json(line);
    if (typeof facts !== 'object' || facts === null) return undefined;
    return conditions.every(([path, wanted]) => valueAtPath(facts, path) === wanted)
      ? (facts as LineValues)
      : undefined;
  };
}

function patternOf(source: string, index: number): RegExp {
  try {
    return new RegExp(source, 'u');
  } catch (cause) {
    throw invalidMappingError(`lines.${index}.match is not a valid regular expression: ${(cause as Error).message}`);
  }
}
