import { Moment } from './moment.ts';

const BEGIN = { now: 0 };

/** Frames of a stack that are none of the callers: this folder, as it is bundled and as source maps show it, and what awaits the callers. */
const OWN = /^(?!\s*at )|^\s*at async |statechart[\\/](?:src[\\/]ambient|dist)[\\/]/;
/** The compiler takes the time of its work. */
const COMPILER = /[\\/]jiti[\\/]/;
const LIBRARY = /[\\/]node_modules[\\/]|node:|<anonymous>\)?$/;

/** What modules find as they are loaded: the beginning of time, and random numbers that depend on nothing but the module. */
export class Loading {
  readonly #moments = new Map<string, Moment>();
  /** How many loads are under way. */
  count = 0;
  /** How often code of the user's own asked. */
  asked = 0;

  /** For the module that asks. */
  get moment(): Moment {
    const callers = (new Error().stack ?? '').split('\n').filter((line) => !OWN.test(line));
    const [caller = ''] = callers;
    if (!COMPILER.test(caller) && !callers.every((line) => LIBRARY.test(line))) this.asked++;
    // The same module may stand elsewhere, and be loaded after others, where its tests run.
    const file = /([^\\/]+?)(?:\?[^:]*)?:\d+:\d+\)?$/.exec(caller)?.[1] ?? '';
    const moment = this.#moments.get(file) ?? new Moment(BEGIN, 0, file);
    this.#moments.set(file, moment);
    return moment;
  }
}
