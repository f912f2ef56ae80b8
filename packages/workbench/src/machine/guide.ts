import type { GuideAnswer, GuideQuestion, PlayedRun } from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import type { MachineProcess, SpareProcess } from './process.ts';

type Target = { readonly actor: string; readonly state: string };

const keyOf = ({ actor, state }: Target): string => JSON.stringify([actor, state]);

/**
 * Answers questions about one version of a machine. The first question starts a process of its own, so that a search
 * delays neither the user's steps nor the check.
 */
export class MachineGuide {
  readonly #spare: SpareProcess;
  readonly #load: (process: MachineProcess) => Promise<unknown>;
  readonly #routes = new Map<string, { readonly from: string; readonly run: PlayedRun }>();
  #process: MachineProcess | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #version = 0;

  constructor(spare: SpareProcess, load: (process: MachineProcess) => Promise<unknown>) {
    this.#spare = spare;
    this.#load = load;
  }

  answer(question: GuideQuestion, { input, steps }: PlayedRun): Promise<GuideAnswer> {
    const version = this.#version;
    const played = { input, steps };
    const answer = this.#queue.then(async () => {
      if (version !== this.#version) throw new SynodError('USAGE', 'The machine has changed.');
      const process = await this.#loaded();
      if (question.about === 'lines') return process.ask('lines', { ...question, played });
      const { route, run } = await process.ask('route', { ...question, played });
      if (run) this.#routes.set(keyOf(question), { from: JSON.stringify(played), run });
      return route;
    });
    this.#queue = answer.catch(() => {});
    return answer;
  }

  /** Returns the run of the last answer about a state. @throws SynodError `USAGE` if that answer is outdated. */
  runTo(target: Target, { input, steps }: PlayedRun): PlayedRun {
    const route = this.#routes.get(keyOf(target));
    if (route?.from === JSON.stringify({ input, steps })) return route.run;
    throw new SynodError('USAGE', 'The machine or the run has changed; click the state again.');
  }

  /** Ends the process, and forgets its answers. */
  reset(): void {
    this.#version++;
    this.#process?.stop();
    this.#routes.clear();
  }

  async #loaded(): Promise<MachineProcess> {
    if (this.#process?.hasEnded === false) return this.#process;
    const process = this.#spare.take();
    this.#process = process;
    try {
      await this.#load(process);
      this.#spare.warm();
      return process;
    } catch (error) {
      process.stop();
      throw error;
    }
  }
}
