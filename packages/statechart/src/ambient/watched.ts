import { VirtualEnvironment } from './environment.ts';
import { withRealEnvironment } from './within.ts';

/** An environment that gives a step the real time and real random numbers, and notes what the step has called. */
export class WatchedEnvironment extends VirtualEnvironment {
  /** The functions that were called. The owner clears the set. */
  readonly calls = new Set<string>();

  constructor() {
    super({ now: 0 }, 0);
  }

  override get time(): number {
    this.calls.add('Date.now() or new Date()');
    return withRealEnvironment(() => Date.now());
  }

  override get uptime(): number {
    this.calls.add('performance.now()');
    return withRealEnvironment(() => performance.now());
  }

  override random(): number {
    this.calls.add('Math.random() or a random function of crypto');
    return withRealEnvironment(() => Math.random());
  }
}
