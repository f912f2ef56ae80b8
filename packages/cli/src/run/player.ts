import type { Play, PlayCommand, PlayWatcher } from '@synod/inspector/internal';
import type { Lesson, Specification, TraceRecord } from '@synod/protocol';
import type { PlayedCluster, PlayState, VisitorActions } from '@synod/protocol/internal/verify';
import { PlayedRun } from '@synod/simulator/internal';

/** The seed of each exercise, so that it shows the same run to everybody. */
const EXERCISE_SEED = 1;
/** How often the run advances, in milliseconds of real time. */
const TICK_MS = 20;
/** A longer wait for a tick is skipped, so that a busy or sleeping computer does not make the run jump. */
const LONGEST_TICK_MS = 250;

/** Plays a lesson at the visitor's speed, one run after the other. */
export class Player implements Play {
  readonly #specification: Specification;
  readonly #lesson: Lesson;
  #seed: number;
  #run: PlayedRun;
  #speed: number;
  /** The records of the present run that the watcher has not got yet. */
  #records: TraceRecord[] = [];
  #watcher: PlayWatcher | undefined;
  #changed: (isNewRun: boolean) => void = () => {};
  #ticking: NodeJS.Timeout | undefined;

  /** @throws SynodError if the cluster does not start. */
  constructor(specification: Specification, lesson: Lesson, seed: number) {
    this.#specification = specification;
    this.#lesson = lesson;
    this.#seed = seed;
    this.#run = this.#newRun(seed);
    this.#speed = this.#run.state.firstSpeed;
  }

  get run(): PlayedRun {
    return this.#run;
  }

  get nowMs(): number {
    return this.#run.nowMs;
  }

  get state(): PlayState {
    return { ...this.#run.state, speed: this.#run.problem === undefined ? this.#speed : 0 };
  }

  watch(watcher: PlayWatcher): void {
    this.#watcher = watcher;
  }

  /** Starts the clock. `changed` is called after each change of the run. */
  start(changed: (isNewRun: boolean) => void): void {
    this.#changed = changed;
    this.#publish(true);
    let before = performance.now();
    // The simulator counts whole microseconds, so a tick at a low speed leaves the rest to the next one.
    let owedMs = 0;
    this.#ticking = setInterval(() => {
      const now = performance.now();
      owedMs += Math.min(now - before, LONGEST_TICK_MS) * this.#speed;
      before = now;
      const ms = Math.floor(owedMs * 1_000) / 1_000;
      owedMs -= ms;
      this.#run.advance(ms);
      if (this.#records.length > 0 || this.#run.problem !== undefined) this.#publish();
    }, TICK_MS);
  }

  stop(): void {
    clearInterval(this.#ticking);
  }

  command(command: PlayCommand): void {
    if (command.play === 'speed') this.#speed = command.speed;
    else if (command.play === 'request') this.act(({ request }) => request(command.label, command.node, command.value));
    else {
      this.#run = command.play === 'exercise' ? this.#newRun(EXERCISE_SEED, command.index) : this.#newRun(++this.#seed);
      this.#speed = this.#run.state.firstSpeed;
      this.#watcher?.startedOver();
      this.#publish(true);
    }
  }

  /** @throws SynodError if the action is not possible now. */
  act(action: (cluster: PlayedCluster & VisitorActions) => void): void {
    this.#run.act(action);
    this.#publish();
  }

  #newRun(seed: number, exercise?: number): PlayedRun {
    const records: TraceRecord[] = [];
    const record = (each: TraceRecord) => void records.push(each);
    const run = new PlayedRun(this.#specification, this.#lesson, { seed, exercise, record });
    this.#records = records;
    return run;
  }

  #publish(isNewRun = false): void {
    for (const record of this.#records.splice(0)) this.#watcher?.record(record);
    this.#changed(isNewRun);
  }
}
