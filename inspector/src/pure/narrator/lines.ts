import { momentText, type Unit } from '../time-text.ts';
import { byName } from '../world/by-name.ts';
import { inWords } from './phrases.ts';

/** A section of a paper, or another source of a step. */
export interface Source {
  readonly text: string;
  readonly url?: string | undefined;
}

/** What is said of one record. */
export interface Saying {
  /** Who did it. Empty where the text is a whole sentence. */
  readonly who: string;
  readonly text: string;
  readonly detail?: string | undefined;
  readonly sources?: readonly Source[];
}

/** One line of a story. */
export interface Line extends Saying {
  /** The record after which the line is true. */
  readonly index: number;
  readonly at: number;
  readonly tone: 'plain' | 'major' | 'fault' | 'repair' | 'routine';
  /** Of routine: its first record, and when it ends. `at` is when it begins. */
  readonly from?: number;
  readonly until?: number;
  /** Others who did the same at about that time. */
  readonly others?: readonly string[];
  /** The health that the step ends or restores: `No leader for 0.7 s.` */
  readonly alarm?: string;
  /** What took that health away. */
  readonly cause?: Pick<Line, 'index' | 'at' | 'who' | 'text'>;
}

/** What follows `who` in a line's sentence. */
export function restOf({ text, others = [] }: Pick<Line, 'text' | 'others'>): string {
  return others.length === 0
    ? text
    : `${text} So ${others.length === 1 ? 'does' : 'do'} ${inWords(others.toSorted(byName))}.`;
}

export const sentenceOf = (line: Pick<Line, 'who' | 'text' | 'others'>): string =>
  `${line.who} ${restOf(line)}`.trimStart();

/** `Because at 1:56.5 you killed n3, the leader.` */
export function becauseOf(cause: NonNullable<Line['cause']>, unit: Unit): string {
  const sentence = sentenceOf(cause).replace(/^(You|The|A)\b/, (word) => word.toLowerCase());
  return `Because at ${momentText(cause.at, unit)} ${sentence}`;
}

/** When a line happens: `1:56.5`, or `1:57.3 … 2:10.0`. */
export const whenOf = ({ at, until }: Pick<Line, 'at' | 'until'>, unit: Unit): string =>
  momentText(at, unit) + (until === undefined ? '' : ` … ${momentText(until, unit)}`);

/** Lines back, and milliseconds, within which the same deed of another actor joins a line. */
const NEAR_LINES = 8;
const NEAR_MS = 1_500;

/** The lines of a story, in the order of their records. Beyond `most`, the older half loses its lesser lines, and then the oldest go. */
export class Lines {
  all: Line[] = [];
  /** Whether lines were given up. */
  isThinned = false;
  readonly #most: number;

  constructor(most: number) {
    this.#most = most;
  }

  add(line: Line): void {
    this.all.push(line);
    if (this.all.length <= this.#most) return;
    const half = this.all.length / 2;
    const kept = this.all.filter(({ tone }, at) => at > half || (tone !== 'plain' && tone !== 'routine'));
    this.all = kept.slice(-Math.floor(this.#most * 0.75));
    this.isThinned = true;
  }

  /**
   * Adds an actor to a recent line that says the same, unless a fault or a deed of one of them lies between.
   * `untold`: the actor's last record that would have had a line if it were news.
   */
  join({ who, text, detail }: Saying, at: number, untold: number): boolean {
    const since = new Set<string>();
    for (let place = this.all.length - 1; place >= Math.max(0, this.all.length - NEAR_LINES); place--) {
      const line = this.all[place] as Line;
      if (line.tone === 'routine') continue;
      if (line.tone === 'fault' || line.tone === 'repair' || at - line.at > NEAR_MS || line.index < untold)
        return false;
      const actors = [line.who, ...(line.others ?? [])];
      if (actors.includes(who)) return false;
      if (line.tone === 'plain' && line.text === text && line.detail === detail && !since.has(line.who)) {
        this.all[place] = { ...line, others: [...actors.slice(1), who] };
        return true;
      }
      since.add(line.who);
    }
    return false;
  }

  /** Gives up the lines of records that are no longer kept. */
  forget(first: number): void {
    if ((this.all[0]?.index ?? first) < first) this.all = this.all.filter(({ index }) => index >= first);
  }
}
