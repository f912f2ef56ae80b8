import { encodeTrace, type TraceRecord, VIEWER_LIMITS } from '@synod/protocol';
import { Story } from '../story/story.ts';
import type { Unit } from '../time-text.ts';
import { LineError } from '../world/read.ts';
import type { Verdicts } from '../world/verdicts.ts';
import { becauseOf, type Line, sentenceOf, whenOf } from './lines.ts';
import { Narrator } from './narrator.ts';
import { whyOf } from './why.ts';

/** One line of a story, as text. */
export interface StoryLine {
  /** `1:56.5`, `1:57.3 … 2:10.0`, `step 9`. */
  readonly when: string;
  readonly tone: Line['tone'];
  readonly text: string;
  /** The health that is lost or restored: `No leader for 0.7 s.` */
  readonly alarm?: string;
  /** Causes, descriptions and sources. */
  readonly detail?: string;
  /** The index of its record. */
  readonly record: number;
}

/** The story of a run, as text. */
export interface ToldStory {
  readonly lines: readonly StoryLine[];
  /** Whether lesser lines were left out, as there are so many. */
  readonly isThinned: boolean;
  /** Why the run violates a property, if it does. */
  readonly why?: string;
}

/** Text of the latest records that is kept, in bytes, and records that are read at once. */
const KEPT_BYTES = 32 * 1024 * 1024;
const BATCH = 1_024;

/** Tells a run as the page does, from records that come one by one. Its memory is bounded. */
export class Storyteller {
  readonly #narrator: Narrator;
  #waiting: string[] = [];

  /** `unit`: what a record's `at` counts. */
  constructor(unit: Unit = 'ms') {
    this.#narrator = new Narrator(new Story({ maxBytes: KEPT_BYTES }), unit);
  }

  add(record: TraceRecord): void {
    if (this.#waiting.push(encodeTrace(record, VIEWER_LIMITS)) >= BATCH) this.#read();
  }

  /** The story so far. With `verdicts`, it explains the first violation. */
  tell(verdicts?: Verdicts): ToldStory {
    this.#read();
    const { story, unit, lines, isThinned } = this.#narrator;
    const why = whyOf(story, verdicts, unit);
    const told = lines.map((line) => textOf(line, unit));
    return { lines: told, isThinned, ...(why && { why: printable(`${why.verdict} ${why.text}`) }) };
  }

  #read(): void {
    const { story } = this.#narrator;
    while (this.#waiting.length > 0) {
      const before = story.length;
      try {
        story.append(this.#waiting);
        this.#waiting = [];
      } catch (error) {
        if (!(error instanceof LineError)) throw error;
        // What is no record has no part in the story; the rest is still told.
        this.#waiting = this.#waiting.slice(story.length - before + 1);
      }
    }
    this.#narrator.go();
  }
}

function textOf(line: Line, unit: Unit): StoryLine {
  const { tone, alarm, cause, sources = [], index: record } = line;
  const sections = sources.length > 0 && `(${sources.map(({ text }) => text).join(', ')})`;
  const detail = [cause && becauseOf(cause, unit), line.detail, sections].filter(Boolean).join(' ');
  return {
    ...{ when: whenOf(line, unit), tone, text: printable(sentenceOf(line)), record },
    ...(alarm && { alarm: printable(alarm) }),
    ...(detail && { detail: printable(detail) }),
  };
}

/** A trace may hold any text, and a terminal obeys control characters. */
const printable = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');
