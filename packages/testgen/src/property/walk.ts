import { canonical, describeError, isSynodError, SynodError } from '@synod/protocol';
import { stepOf } from '../step.ts';
import type { Payloads, Subject, Taken, World } from '../subject.ts';
import { actorTitle } from '../targets/titles.ts';
import type { Stimulus, TestStep } from '../test-case.ts';
import { applies, choicesOf } from './choices.ts';
import type { Companion } from './companion.ts';
import { Judge } from './judge.ts';
import { type Broken, isSame, type MachineProperty, type MachineState } from './property.ts';

/** A context that takes more characters than this to write down is taken to grow without end. */
const MOST_CONTEXT = 200_000;

/** What walks need that they have in common. */
export interface Ground {
  readonly subject: Subject;
  readonly payloads: Payloads;
  readonly properties: readonly MachineProperty[];
  /** Whether an error that the machine throws breaks a promise. */
  readonly errors: boolean;
  /** Hears why a step is not taken: it depends on something outside the machine. */
  readonly refused?: (reason: string) => void;
  /** The promise that a walk is about: it ends where this one is broken. Without it, it goes on after each. */
  readonly about?: Broken;
  /** Runs beside, under XState; for each walk anew. */
  readonly companion?: () => Companion;
}

/** A promise that a walk broke, and the steps up to there. */
export interface BrokenAfter {
  readonly broken: Broken;
  readonly steps: readonly TestStep[];
}

/** One run of a machine, judged step by step. */
export class Walk {
  readonly steps: TestStep[] = [];
  /** Keys of the worlds that were visited. */
  readonly keys = new Set<string>();
  readonly #ground: Ground;
  readonly #judge: Judge;
  readonly #broken: BrokenAfter[] = [];
  #companion: Companion | undefined;
  #world: World | undefined;
  #atMs = 0;

  constructor(ground: Ground) {
    this.#ground = ground;
    this.#judge = new Judge(ground.properties);
    this.#companion = ground.companion?.();
  }

  /** @throws SynodError what the machine throws at its start: nothing can be explored then. */
  start(input: unknown): void {
    const { world } = this.#ground.subject.start(input);
    this.#enter(world);
    this.#note(this.#judge.state(this.#state(world)));
    this.#beside((companion) => companion.start(input, world));
  }

  /** What it broke, in order. */
  get broken(): readonly BrokenAfter[] {
    return this.#broken;
  }

  /** Where it broke the promise that it is about. */
  get found(): BrokenAfter | undefined {
    const { about } = this.#ground;
    return about && this.#broken.find(({ broken }) => isSame(broken, about));
  }

  /** Whether anything can follow. */
  get isOpen(): boolean {
    return this.#world?.status === 'active' && this.found === undefined;
  }

  get seen(): ReadonlySet<string> {
    return this.#judge.seen;
  }

  get decided(): ReadonlySet<string> {
    return this.#judge.decided;
  }

  get undecided(): readonly string[] {
    return this.#judge.undecided;
  }

  /** The stimulus that two numbers choose; undefined where nothing can happen. */
  pick(which: number, value: number): Stimulus | undefined {
    const { subject, payloads } = this.#ground;
    const choices = this.#world ? choicesOf(subject, payloads, this.#world) : [];
    const stimuli = choices.length > 0 ? (choices[which % choices.length]?.() ?? []) : [];
    return stimuli.length > 0 ? stimuli[value % stimuli.length] : undefined;
  }

  canTake = (stimulus: Stimulus): boolean => this.#world !== undefined && applies(this.#world, stimulus);

  take(stimulus: Stimulus): void {
    const before = this.#world;
    if (!before || !this.isOpen) return;
    const taken = this.#stepped(before, stimulus);
    if (!taken) return;
    if (taken.world.status === 'error' && this.#ground.errors)
      return this.#fail(unhandled(taken.world, stimulus, before), stepOf(stimulus, taken.seen));
    if ('wait' in stimulus) this.#atMs += stimulus.wait;
    this.steps.push(stepOf(stimulus, taken.seen));
    const was = { ...this.#state(before), atMs: this.#atMs - ('wait' in stimulus ? stimulus.wait : 0) };
    this.#enter(taken.world);
    this.#note(this.#judge.step(was, this.#state(taken.world), stimulus));
    this.#beside((companion) => companion.step(stimulus, before, taken.world));
  }

  /** The run goes no further. */
  end(): void {
    const { subject, payloads } = this.#ground;
    const isOver = this.#world !== undefined && choicesOf(subject, payloads, this.#world).length === 0;
    if (isOver) this.#note(this.#judge.end());
    this.#companion?.stop();
  }

  #stepped(world: World, stimulus: Stimulus): Taken | undefined {
    try {
      return this.#ground.subject.step(world, stimulus);
    } catch (error) {
      const code = isSynodError(error) ? error.code : '';
      if (code === 'NOT_DETERMINISTIC') {
        this.#ground.refused?.((error as SynodError).message);
        return undefined;
      }
      const loop = code === 'MACHINE_LOOPS';
      // Anything else is no doing of the run: the machine cannot be explored as it is.
      if (!loop && !code.endsWith('_THREW')) throw error;
      const isTold = loop || this.#ground.errors;
      if (isTold) this.#fail(thrown(error as SynodError, loop), stimulus);
      // Where nobody asks for errors, they end the run, as they do where the machine runs for real. To go through a loop again takes long.
      if (loop || !isTold) this.#world = undefined;
      return undefined;
    }
  }

  /** The machine fails at a step. The run goes on without it, for what else there is to find. */
  #fail(broken: Broken, step: TestStep): void {
    this.steps.push(step);
    this.#note([broken]);
    if (!this.found) this.steps.pop();
  }

  #note(broken: readonly Broken[]): void {
    for (const each of broken) this.#broken.push({ broken: each, steps: [...this.steps] });
  }

  /** What differs once goes on to differ: the companion is asked no more. */
  #beside(ask: (companion: Companion) => Broken | undefined): void {
    const broken = this.#companion && ask(this.#companion);
    if (!broken) return;
    this.#note([broken]);
    this.#companion?.stop();
    this.#companion = undefined;
  }

  #enter(world: World): void {
    this.#world = world;
    if (this.keys.has(world.key)) return;
    this.keys.add(world.key);
    refuseGrowth(world.context);
  }

  #state = (world: World): MachineState => ({
    value: world.value,
    context: world.context,
    status: world.status,
    output: world.output,
    actors: world.actors,
    atMs: this.#atMs,
  });
}

const NO_ERRORS = 'No errors are thrown';

const thrown = ({ message, details: { place } }: SynodError, loop: boolean): Broken =>
  loop
    ? { property: 'No endless loops', kind: 'loop', message }
    : { property: NO_ERRORS, kind: 'error', message, ...(typeof place === 'string' && { place }) };

/** An error that reached the machine and that nothing in it handles. */
function unhandled({ error }: World, stimulus: Stimulus, before: World): Broken {
  const what = `The machine stops with the unhandled error "${describeError(error)}"`;
  if (!('fail' in stimulus))
    return { property: NO_ERRORS, kind: 'error', message: `${what} in ${JSON.stringify(before.value)}.` };
  const message = `${what} of ${actorTitle(stimulus.fail)}; handle it with onError.`;
  return { property: NO_ERRORS, kind: 'error', message, place: stimulus.fail };
}

/** @throws SynodError `CONTEXT_GROWS`. */
function refuseGrowth(context: unknown): void {
  if (canonical(context).length <= MOST_CONTEXT) return;
  const sizes = Object.entries(context as object).map(([field, value]) => [field, canonical(value).length] as const);
  const [field] = sizes.sort((a, b) => b[1] - a[1])[0] ?? ['context', 0];
  throw new SynodError(
    'CONTEXT_GROWS',
    `The context field "${field}" keeps growing; limit it in the machine, use shorter runs (length), or give smaller cases.`,
  );
}
