import type { TraceRecord } from '@synod/protocol';
import type { LabAbilities, LabChoicePoint, LabGraph } from '../model/system/lab.ts';
import type { Verdicts } from '../model/system/verdicts.ts';

/** An immutable run, from which any number of branches can continue. */
export interface LabRun {
  readonly records: readonly TraceRecord[];
  /** The number of records shared with the parent run. */
  readonly shared: number;
  /** A description of the choice, for the list of branches. */
  readonly text: string;
  /** The run's outcome, in a sentence. */
  readonly verdict?: string;
  readonly verdicts?: Verdicts;
}

/** How far to continue a run. Without `steps` or `untilMs`, it runs to its end. */
export interface ContinueOptions {
  readonly steps?: number;
  readonly untilMs?: number;
  /** The seed, for a lab that continues at random. */
  readonly seed?: number;
}

/**
 * Lets the user continue a run from any step, for example by exploring a model or forking a simulation. The host
 * application implements it. `at` is a record count. Each method rejects with a coded error on failure.
 * The inspector has no lab of its own, because it may import neither the simulator nor the checker.
 */
export interface Lab<Run extends LabRun = LabRun> extends Pick<LabAbilities, 'goesOn' | 'untilMs'> {
  readonly title: string;
  /** The run that a page is shown first. */
  readonly first: Run;
  /** Lists the possible next steps. */
  choices(run: Run, at: number): Promise<LabChoicePoint>;
  /** Returns the run continued by one choice. */
  take(run: Run, at: number, choice: string): Promise<Run>;
  goOn(run: Run, at: number, how: ContinueOptions): Promise<Run>;
  /** Returns the state graph, if it has at most `limit` states. */
  graph?(limit: number): Promise<LabGraph>;
  /** The shortest run to a state of the graph. */
  visit?(state: number): Promise<Run>;
  /** A shortest run that violates a property. */
  counterexample?(): Promise<Run>;
  /** The run with which the diagnosis of a violation compares this one. */
  correctRun?(run: Run): Promise<Run>;
  /** Saves a run. Resolves to a sentence that says where. */
  save?(run: Run): Promise<string>;
}
