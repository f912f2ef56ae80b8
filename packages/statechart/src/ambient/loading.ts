import { VirtualEnvironment } from './environment.ts';

const BEGIN = { now: 0 };

/**
 * Stack lines to skip when looking for the caller: the message, async frames,
 * and this folder (bundled or source-mapped).
 */
const OWN = /^(?!\s*at )|^\s*at async |statechart[\\/](?:src[\\/]ambient|dist)[\\/]/;
/** jiti reads the clock to time its compilation, which does not count as user code. */
const COMPILER = /[\\/]jiti[\\/]/;
const LIBRARY = /[\\/]node_modules[\\/]|node:|<anonymous>\)?$/;

/** jiti reads the clock twice for each module, and a whole stack takes as long as the module's compilation. */
const FRAMES_TO_COMPILER = 5;

function callersWithin(frames: number): readonly string[] {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = frames;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.split('\n').filter((line) => !OWN.test(line));
}

/** Supplies modules with the virtual start time, and with random numbers seeded per module, while they load. */
export class ModuleLoadEnvironment {
  readonly #environments = new Map<string, VirtualEnvironment>();
  /** How many loads are in progress. */
  count = 0;
  /** How often user code has read the time or random numbers. */
  asked = 0;

  /** The environment of the calling module. */
  get environment(): VirtualEnvironment {
    const nearest = callersWithin(FRAMES_TO_COMPILER);
    const callers = COMPILER.test(nearest[0] ?? '') ? nearest : callersWithin(Error.stackTraceLimit);
    const [caller = ''] = callers;
    if (!COMPILER.test(caller) && !callers.every((line) => LIBRARY.test(line))) this.asked++;
    // Seed by file name only, because the folder and the load order may differ when the tests run.
    const file = /([^\\/]+?)(?:\?[^:]*)?:\d+:\d+\)?$/.exec(caller)?.[1] ?? '';
    const environment = this.#environments.get(file) ?? new VirtualEnvironment(BEGIN, 0, file);
    this.#environments.set(file, environment);
    return environment;
  }
}
