import { encodeTrace, type TraceRecord } from '@synod/protocol';
import { VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import { AppLog } from '../app/log.ts';
import { isAppStart } from '../app/run.ts';
import { hasOnlyApps, narrateAppEntry } from '../app/story.ts';
import { TraceStore } from '../store/trace-store.ts';
import { TraceLineError } from '../system/read.ts';
import type { Verdicts } from '../system/verdicts.ts';
import type { TimeUnit } from '../time-text.ts';
import { causeText, lineTimeText, type NarratedLine, narratedSentenceOf } from './lines.ts';
import { linesWithMutations } from './mutated-lines.ts';
import { Narrator } from './narrator.ts';
import { reportViolation } from './report.ts';
import { reportLines } from './report-lines.ts';

/** One line of a story, as text. */
export interface StoryLine {
  /** The formatted time: `1:56.5`, `1:57.3 … 2:10.0` or `step 9`. */
  readonly when: string;
  readonly tone: NarratedLine['tone'];
  readonly text: string;
  /** The outage that starts or ends here: `No leader for 0.7 s.` */
  readonly alarm?: string;
  /** Causes, descriptions and sources. */
  readonly detail?: string;
  /** The index of the line's record. */
  readonly record: number;
}

/** The story of a run, as text. */
export interface NarratedStory {
  readonly lines: readonly StoryLine[];
  /** Whether minor lines were dropped to stay within the limit. */
  readonly isThinned: boolean;
  /** Why the run violates a property, if it does. */
  readonly why?: string;
  /** The whole explanation as lines: headline, meaning, evidence, the deciding step, and the steps that matter. */
  readonly explanation?: readonly string[];
  /** If the run makes no progress: the times of the steps and faults that the explanation lists. */
  readonly moments?: readonly number[];
}

/** The amount of recent record text kept. Records are processed in batches of `BATCH`. */
const KEPT_BYTES = 32 * 1024 * 1024;
const BATCH = 1_024;

/** Narrates a stream of records as the page does, in bounded memory. */
export class Storyteller {
  readonly #narrator: Narrator;
  #waiting: string[] = [];
  /** Whether the records are an app's, which has already limited and redacted its values. */
  #isApp = false;

  /** `unit` is the unit of the records' `at`. */
  constructor(unit: TimeUnit = 'ms') {
    this.#narrator = new Narrator(new TraceStore({ maxBytes: KEPT_BYTES }), unit);
  }

  add(record: TraceRecord): void {
    this.#isApp ||= isAppStart(record);
    const line = this.#isApp ? JSON.stringify(record) : encodeTrace(record, VIEWER_LIMITS);
    if (this.#waiting.push(line) >= BATCH) this.#read();
  }

  /** The story so far. With `verdicts`, it explains the first violation. */
  tell(verdicts?: Verdicts): NarratedStory {
    this.#read();
    const { unit, isThinned } = this.#narrator;
    const lines = (this.#appLines() ?? linesWithMutations(this.#narrator, verdicts)).map((line) => textOf(line, unit));
    const report = reportViolation(this.#narrator, verdicts);
    if (!report) return { lines, isThinned };
    const why = printable([report.verdict, report.summary, report.text].filter(Boolean).join(' '));
    const moments = verdicts?.diagnosis?.stall && report.steps.map(({ index }) => this.#narrator.trace.at(index));
    return { lines, isThinned, why, explanation: reportLines(report).map(printable), ...(moments && { moments }) };
  }

  /** The story of plain XState apps, run by run, with the outcome of each event. */
  #appLines(): readonly NarratedLine[] | undefined {
    const { trace, unit } = this.#narrator;
    if (!hasOnlyApps(trace.systemAt(trace.length))) return undefined;
    const log = new AppLog(trace, unit);
    log.go();
    return log.runs.flatMap(({ node, number, start, entries }) => [
      ...(log.runs.length > 1
        ? [{ index: start, at: 0, tone: 'major', who: node, text: `begins run ${number}.` } as const]
        : []),
      ...entries.map(narrateAppEntry),
    ]);
  }

  #read(): void {
    const { trace } = this.#narrator;
    while (this.#waiting.length > 0) {
      const before = trace.length;
      try {
        trace.append(this.#waiting);
        this.#waiting = [];
      } catch (error) {
        if (!(error instanceof TraceLineError)) throw error;
        // Skip the invalid record and continue.
        this.#waiting = this.#waiting.slice(trace.length - before + 1);
      }
    }
    this.#narrator.go();
  }
}

function textOf(line: NarratedLine, unit: TimeUnit): StoryLine {
  const { tone, alarm, cause, sources = [], index: record } = line;
  const sections = sources.length > 0 && `(${sources.map(({ text }) => text).join(', ')})`;
  const detail = [cause && causeText(cause, unit), line.detail, sections].filter(Boolean).join(' ');
  return {
    ...{ when: lineTimeText(line, unit), tone, text: printable(narratedSentenceOf(line)), record },
    ...(alarm && { alarm: printable(alarm) }),
    ...(detail && { detail: printable(detail) }),
  };
}

/** Removes control characters, which an untrusted trace could use to control the terminal. */
const printable = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');
