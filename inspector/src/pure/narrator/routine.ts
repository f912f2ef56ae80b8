import type { Story } from '../story/story.ts';
import type { Line } from './lines.ts';
import type { Phrasebook } from './phrasebook.ts';
import { counted, inWords } from './phrases.ts';

/** How often something has happened in a row. */
export interface Habit {
  count: number;
  lastAt: number;
  /** How many faults and repairs there had been by then. */
  faults: number;
  /** The last sentence that was told of it. */
  told?: string;
}

/** After so long a pause, in milliseconds, something is news again: what a view names, and anything after a fault. */
const NOTABLE_PAUSE_MS = 2_000;
const PAUSE_MS = 1_000;
/** What a view names is news after a fault also without a pause, unless it has happened so often. */
const IN_FULL_SWING = 12;
const MAX_HABITS = 5_000;

/** Tells what is news from what happens all the time. */
export class Habits {
  faults = 0;
  readonly #all = new Map<string, Habit>();

  /** The habit of something that happens now. Its count starts again if it is news. */
  of(key: string, at: number, isNotable: boolean): Habit {
    let habit = this.#all.get(key);
    if (!habit) {
      if (this.#all.size >= MAX_HABITS) this.#all.clear();
      habit = { count: 0, lastAt: at, faults: this.faults };
      this.#all.set(key, habit);
    }
    const pause = at - habit.lastAt;
    const isStirred = habit.faults !== this.faults && (pause > PAUSE_MS || (isNotable && habit.count < IN_FULL_SWING));
    if (isStirred || (isNotable && pause > NOTABLE_PAUSE_MS)) habit.count = 0;
    habit.lastAt = at;
    habit.faults = this.faults;
    return habit;
  }
}

/** Routine gets a line if it has so many messages and steps, and lasts so long, in milliseconds. */
const MIN_COUNT = 10;
const MIN_MS = 300;
/** A receiver of so many heartbeats that answers none is named. */
const SILENT_AFTER = 3;

/** What happens between two lines, counted. */
export class Routine {
  readonly #story: Story;
  #from = -1;
  #fromAt = 0;
  #last = 0;
  #lastAt = 0;
  #name = '';
  #isAnswered = false;
  /** Of the view's routine message, by the number of its receiver. */
  readonly #beats = new Map<number, { sent: number; answered: number }>();
  /** Other messages, by the number of their type. */
  readonly #messages = new Map<number, number>();
  readonly #repeats = new Map<Habit, number>();
  #steps = 0;
  #lost = 0;

  constructor(story: Story) {
    this.#story = story;
  }

  send(index: number, book: Phrasebook | undefined): void {
    const story = this.#see(index);
    const routine = book?.view.story?.routine;
    const type = routine && story.label(index);
    if (routine && type === routine.message && isEmpty(story, index, routine.empty)) {
      const beats = this.#beats.get(story.number('other', index)) ?? { sent: 0, answered: 0 };
      this.#beats.set(story.number('other', index), beats);
      beats.sent++;
      this.#name = routine.name;
      this.#isAnswered = routine.answer !== undefined;
      return;
    }
    const beats = routine && type === routine.answer ? this.#beats.get(story.number('actor', index)) : undefined;
    if (beats && beats.answered < beats.sent) beats.answered++;
    else add(this.#messages, story.number('label', index));
  }

  loss(index: number): void {
    this.#see(index);
    this.#lost++;
  }

  /** A step that is not told. `habit`: it would be, if it were news. */
  step(index: number, habit?: Habit): void {
    this.#see(index);
    this.#steps++;
    if (habit?.told !== undefined) add(this.#repeats, habit);
  }

  /** The line for what was counted, if that is worth one. */
  line(named: (address: string) => string): Line | undefined {
    const beats = sum([...this.#beats.values()].map(({ sent }) => sent));
    const messages = sum(this.#messages.values());
    if (beats + messages + this.#steps < MIN_COUNT || this.#lastAt - this.#fromAt < MIN_MS) return undefined;
    const parts = [
      beats > 0 && `${counted(beats, this.#name)}${this.#answers(named)}`,
      messages > 0 &&
        (beats > 0 ? counted(messages, 'other message') : counted(messages, 'message') + this.#types(messages)),
      beats + messages === 0 && counted(this.#steps, 'step'),
      this.#lost > 0 && `${this.#lost.toLocaleString('en')} lost`,
    ];
    const [habit, times = 0] = [...this.#repeats].sort(([, a], [, b]) => b - a)[0] ?? [];
    return {
      ...{ index: this.#last, from: this.#from, at: this.#fromAt, until: this.#lastAt, tone: 'routine', who: '' },
      text: `${parts.filter(Boolean).join('; ')}.`,
      detail: habit && beats === 0 ? `With ${counted(times, 'step')} like “${habit.told}”` : undefined,
    } as const;
  }

  #see(index: number): Story {
    this.#last = index;
    this.#lastAt = this.#story.at(index);
    if (this.#from < 0) [this.#from, this.#fromAt] = [index, this.#lastAt];
    return this.#story;
  }

  #answers(named: (address: string) => string): string {
    if (!this.#isAnswered) return '';
    const all = [...this.#beats];
    const silent = all.filter(([, { sent, answered }]) => answered === 0 && sent >= SILENT_AFTER);
    if (silent.length > 0)
      return `, no answer from ${inWords(silent.map(([to]) => named(this.#story.names.text(to))))}`;
    // The last one to each may still be on its way.
    const missing = sum(all.map(([, { sent, answered }]) => Math.max(0, sent - answered - 1)));
    if (missing > 0) return `, ${missing.toLocaleString('en')} not answered`;
    return this.#lost === 0 && all.every(([, { answered }]) => answered > 0) ? ', all answered' : '';
  }

  /** The most frequent types. */
  #types(all: number): string {
    const most = [...this.#messages].sort(([, a], [, b]) => b - a).slice(0, 2);
    const share = sum(most.map(([, count]) => count)) / all;
    const names = inWords(most.map(([type]) => this.#story.names.text(type)));
    return share === 1 ? ` (${names})` : share > 0.5 ? ` (mostly ${names})` : '';
  }
}

const isEmpty = (story: Story, index: number, list: string | undefined): boolean =>
  list === undefined || story.json(index).includes(`"${list}":[]`);

const add = <Key>(counts: Map<Key, number>, key: Key): void => void counts.set(key, (counts.get(key) ?? 0) + 1);
const sum = (numbers: Iterable<number>): number => [...numbers].reduce((all, each) => all + each, 0);
