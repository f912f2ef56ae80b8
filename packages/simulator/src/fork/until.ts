import type { Specification, TraceRecord } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import { checkOptions } from '@synod/statechart/internal';
import { resolveSimulationPlan, SIMULATE_OPTIONS, type SimulateOptions, WITHIN_SIMULATE } from '../options.ts';
import type { SimulationResult } from '../result.ts';
import { simulatePlan } from '../simulate.ts';
import type { SimulationChoice } from './choices.ts';
import type { StopPoint } from './controller.ts';
import { TurnController } from './controller.ts';

/** A run with its trace, and the possible next steps at the point where it was stopped. */
export interface StoppedRun {
  /** The result up to the point where the run was stopped. */
  readonly result: SimulationResult;
  /** For each turn (an event or a deviation), the number of trace records before it. */
  readonly marks: readonly number[];
  /** For each `sometimes` property that was reached, the number of trace records at that time. */
  readonly reached: ReadonlyMap<string, number>;
  /** The network at the point where the run was stopped. */
  readonly network?: NetworkView | undefined;
  /** Absent if the run ended before the requested point. */
  readonly choices?: readonly SimulationChoice[];
}

/**
 * Like `simulate` with a trace, but stops the run at a given point.
 * To fork a run, repeat it: the same options lead to the same point, and another deviation continues from there.
 * @throws SynodError as `simulate` does.
 */
export function simulateUntil(
  specification: Specification,
  options: SimulateOptions,
  halt: StopPoint = {},
): StoppedRun {
  checkOptions('simulateUntil', options, SIMULATE_OPTIONS, { within: WITHIN_SIMULATE });
  checkOptions('simulateUntil', halt, 'atMs turn');
  const { deviations = [] } = options;
  const trace: TraceRecord[] = [];
  const reached = new Map<string, number>();
  const controller = new TurnController(deviations, halt, () => trace.length);
  const result = simulatePlan(
    resolveSimulationPlan(specification, options),
    {
      ...options,
      trace: (record) => void trace.push(record),
      onReached: (property) => {
        reached.set(property, trace.length);
        options.onReached?.(property);
      },
    },
    controller,
  );
  return {
    result: { ...result, trace },
    marks: controller.marks,
    reached,
    network: controller.network,
    ...(controller.choices && { choices: controller.choices }),
  };
}

/** Returns the turn that is in progress after `records` trace records; the earliest, if several begin there. */
export function turnAt(marks: readonly number[], records: number): number {
  const latest = marks.findLast((mark) => mark <= records) ?? 0;
  return Math.max(0, marks.indexOf(latest));
}
