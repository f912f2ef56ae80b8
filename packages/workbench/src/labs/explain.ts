import { Storyteller } from '@synod/inspector';
import type { NarratedStory, Verdicts } from '@synod/inspector/internal';
import { isSynodError, type Specification, type TraceRecord } from '@synod/protocol';
import type { SimulateOptions } from '@synod/simulator';
import type { CounterexampleFile } from '../saved-runs/counterexample-file.ts';
import { labOfCounterexample } from './labs.ts';
import { simulateAndDiagnose } from './simulated-run.ts';

/** Narrates a run, and explains its violation. */
export function narrateRun(
  records: readonly TraceRecord[],
  unit: 'ms' | 'step',
  verdicts: Verdicts | undefined,
): NarratedStory {
  const teller = new Storyteller(unit);
  for (const record of records) teller.add(record);
  return teller.tell(verdicts);
}

/** The story of a counterexample; undefined if its steps cannot be repeated. */
export function narrateCounterexample(
  specification: Specification,
  file: CounterexampleFile,
): NarratedStory | undefined {
  try {
    const { records, verdicts } = labOfCounterexample(specification, file).first;
    return narrateRun(records, 'step', verdicts);
  } catch (error) {
    if (isSynodError(error, 'RUN_NOT_REPEATABLE')) return undefined;
    throw error;
  }
}

/** Runs a simulation again and keeps all records, to explain its violation. */
export function narrateSimulation(specification: Specification, options: SimulateOptions): NarratedStory {
  const { result, verdicts } = simulateAndDiagnose(specification, options);
  return narrateRun(result.trace ?? [], 'ms', verdicts);
}
