import { isSynodError } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { createImplementation, type PlayOptions, type UnnamedTestCase } from '../play/play.ts';
import { isSkipped } from '../play/refusals.ts';
import type { AnyAdapter, AnyImplementation } from '../steps/implementation.ts';
import type { TestSubject } from '../steps/subject.ts';
import { type ModelPath, stimuliOfPath } from './graph.ts';
import { assertKnownRefusals } from './preconditions.ts';
import { RunSeries } from './run-series.ts';
import { trimUncaught } from './shrink.ts';
import { recordModelRun } from './suite.ts';
import { findMismatch, mismatchOf, type SystemMismatch } from './system.ts';

/** Plays runs of a model on new instances of its system. */
export class SystemPlayer {
  readonly subject: TestSubject;
  readonly options: PlayOptions;
  readonly series: RunSeries;
  readonly adapter: AnyAdapter;
  /** The latest instance. Only an instance tells the system's ids and refusals, and whether it can wait. */
  instance: AnyImplementation | undefined;
  /** The error of a run that has compared nothing. An adapter with assertions for only some states can cause it. */
  blind: unknown;
  /** The longest time that the system has taken to show a result in a race. */
  lagMs = 0;

  constructor(subject: TestSubject, adapter: AnyAdapter, options: PlayOptions, series = new RunSeries()) {
    this.subject = subject;
    this.options = options;
    this.series = series;
    this.adapter = async () => {
      this.instance = await createImplementation(adapter, options.fixtures);
      return this.instance;
    };
  }

  /** The members that limit what may be sent. They are known after the first run. */
  get rules(): Pick<AnyImplementation, 'refusals' | 'idFields' | 'expectedResult'> {
    return this.instance ?? {};
  }

  /** Returns an instance. If there has been none, it plays the start of a run first. */
  async anyInstance(path: ModelPath | undefined): Promise<AnyImplementation | undefined> {
    if (!this.instance && path) await this.play({ ...path, edges: [] });
    return this.instance;
  }

  /** Returns where the system differs, without the steps that were skipped. */
  readonly play = async (path: ModelPath, own?: PlayOptions, isLast = false): Promise<SystemMismatch | undefined> => {
    const { subject, series, options } = this;
    if (options.signal?.aborted) return undefined;
    const { test } = withPatchedGlobals(() => recordModelRun(subject, path.input, stimuliOfPath(path)));
    const attempt = (each: UnnamedTestCase) =>
      findMismatch(this.adapter, each, { ...options, ...own }, series.lingerMs).catch((error: unknown) => {
        if (!isSynodError(error, 'ADAPTER_SEES_NOTHING')) throw error;
        this.blind = error;
        return undefined;
      });
    const run = async () => (series.lingerMs > 0 ? trimUncaught(await attempt(test), attempt) : attempt(test));
    const found = await series.play(
      run,
      (error) => (options.signal?.aborted ? undefined : mismatchOf(test, error)),
      isLast,
    );
    const refusals = this.instance?.refusals;
    assertKnownRefusals(subject.machine, refusals);
    return (
      found && {
        ...found,
        test: { ...found.test, steps: found.test.steps.filter((step) => !isSkipped(refusals, step)) },
      }
    );
  };
}
