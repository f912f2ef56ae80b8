import { existsSync } from 'node:fs';
import { writeText } from '@synod/files/internal';
import type { ContinueOptions, Lab, LabChoicePoint, LabRun } from '@synod/inspector/internal';
import { type Specification, SynodError, type TraceRecord } from '@synod/protocol';
import { encodeReplay, type ReplayFile, recordReplay, type SimulateOptions, simulateUntil } from '@synod/simulator';
import {
  DEFAULT_CHOICE_ID,
  type Deviation,
  optionsOfReplay,
  type SimulationChoice,
  type StopPoint,
  type StoppedRun,
  turnAt,
} from '@synod/simulator/internal';
import { choiceLabel } from './choice-words.ts';
import { simulateAndDiagnose } from './simulated-run.ts';

interface Simulated extends LabRun {
  readonly deviations: readonly Deviation[];
  readonly marks: StoppedRun['marks'];
  /** The steps that can follow the run's last one. Absent if the run is over. */
  readonly choices?: readonly SimulationChoice[];
}

/** A run of the simulator that can be forked: after a different choice, the simulator continues on its own. */
export class SimulationLab implements Lab<Simulated> {
  readonly title: string;
  readonly goesOn = 'by itself';
  readonly untilMs = true;
  readonly first: Simulated;
  readonly #specification: Specification;
  readonly #options: SimulateOptions;
  readonly #file: ReplayFile;

  /** @throws SynodError as `simulate`. */
  constructor(specification: Specification, file: ReplayFile) {
    const { protocol, simulation, seed, mutant, deviations = [] } = file;
    this.title = `${protocol}, simulation ${simulation}${mutant === undefined ? '' : `, mutant ${mutant}`}, seed ${seed}`;
    this.#specification = specification;
    this.#file = file;
    this.#options = { ...optionsOfReplay(file), coverage: false, guards: true };
    this.first = this.#simulated(deviations, {}, { shared: 0, text: 'the saved run', before: [] });
  }

  async choices(run: Simulated, at: number): Promise<LabChoicePoint> {
    if (at >= run.records.length) {
      const { records, choices = [] } = run;
      const ended = run.choices ? undefined : (run.verdict ?? 'The run has ended.');
      return { records: records.length, choices: choices.map(toLab), ...(ended !== undefined && { ended }) };
    }
    const turn = turnAt(run.marks, at);
    const { choices = [] } = this.#hold(before(run.deviations, turn), { turn });
    return { records: run.marks[turn] ?? 0, choices: choices.map(toLab) };
  }

  async take(run: Simulated, at: number, choice: string): Promise<Simulated> {
    if (choice === DEFAULT_CHOICE_ID) return this.goOn(run, at, { steps: 1 });
    const turn = turnOf(run, at);
    const told = (await this.choices(run, at)).choices.find(({ id }) => id === choice);
    const deviations = [...before(run.deviations, turn), { after: turn, choice }];
    const shared = run.marks[turn] ?? 0;
    return this.#simulated(deviations, { turn: turn + 1 }, { shared, text: told?.text ?? choice, before: run.records });
  }

  async goOn(run: Simulated, at: number, { steps, untilMs }: ContinueOptions): Promise<Simulated> {
    const turn = turnOf(run, at);
    const halt = {
      ...(steps !== undefined && { turn: turn + steps }),
      ...(untilMs !== undefined && { atMs: untilMs }),
    };
    const deviations = before(run.deviations, turn);
    const shared = run.marks[turn] ?? 0;
    const text = deviations.length > 0 ? run.text : 'by itself';
    return this.#simulated(deviations, halt, { shared, text, before: run.records });
  }

  /** Saves the complete run with these choices as a replay file, including the part after the current position. */
  async save({ deviations }: Simulated): Promise<string> {
    const { protocol, seed } = this.#file;
    const path = freePath(`synod-${protocol}-${seed}-fork`, '.json');
    writeText(path, encodeReplay(recordReplay(this.#specification, { ...this.#options, deviations })));
    return `Saved the complete run with these choices to ${path}. To open it, run: synod replay ${path}`;
  }

  #hold(deviations: readonly Deviation[], halt: StopPoint): StoppedRun {
    return simulateUntil(this.#specification, { ...this.#options, deviations }, halt);
  }

  /** `before`: the records of the run that was forked. The new run shares the first `shared` of them. */
  #simulated(
    deviations: readonly Deviation[],
    halt: StopPoint,
    { shared, text, before }: Pick<Simulated, 'shared' | 'text'> & { readonly before: readonly TraceRecord[] },
  ): Simulated {
    const { result, marks, choices, verdicts } = simulateAndDiagnose(
      this.#specification,
      { ...this.#options, deviations },
      halt,
    );
    const [violation] = result.violations;
    return {
      records: [...before.slice(0, shared), ...(result.trace ?? []).slice(shared)],
      shared,
      text,
      deviations,
      marks,
      ...(choices && { choices }),
      ...(violation && { verdict: violation.message }),
      verdicts,
    };
  }
}

/** @throws SynodError `RUN_OVER`. */
function turnOf({ records, marks, choices }: Simulated, at: number): number {
  if (at < records.length) return turnAt(marks, at);
  if (choices) return marks.length - 1;
  throw new SynodError('RUN_OVER', 'The run has ended; go back to an earlier position to continue from there.');
}

const before = (deviations: readonly Deviation[], turn: number): readonly Deviation[] =>
  deviations.filter(({ after }) => after < turn);

/** An unused path in the current directory, with a number added if necessary. */
function freePath(name: string, ending: string): string {
  for (let number = 1; ; number++) {
    const path = `${name}${number === 1 ? '' : `-${number}`}${ending}`;
    if (!existsSync(path)) return path;
  }
}

const toLab = ({ id, kind, node, text, detail }: SimulationChoice) => ({
  id,
  kind,
  node,
  text,
  subject: choiceLabel(text),
  ...(detail !== undefined && { detail }),
  ...(id === DEFAULT_CHOICE_ID && { own: true }),
});
