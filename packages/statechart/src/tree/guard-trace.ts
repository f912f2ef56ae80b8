import type { AnyMachineSnapshot } from 'xstate';
import { guardName } from '../chart/chart.ts';
import type { GuardResult, StepListener } from '../guards/guard-hooks.ts';
import { type ConditionResult, evaluateLiveGuard } from '../guards/live-guard.ts';
import type { Macrostep } from '../step/macrostep.ts';

/** Runs a macrostep, and reports each of its guards and their conditions. */
export function traceGuards(macrostep: Macrostep, all: ReadonlySet<StepListener>): AnyMachineSnapshot {
  const listeners = [...all].filter((listener) => listener.begin(macrostep.snapshot()));
  if (listeners.length === 0) return macrostep.run();
  const explain = listeners.find((listener) => listener.explain)?.explain;
  let searched: GuardResult[] = [];
  macrostep.guardTrace = {
    evaluate({ transition: { guard }, ref: transition }, args, isEventless) {
      const snapshot = macrostep.snapshot();
      const results = isEventless ? [] : searched;
      const report = ({ condition, outcome, threw, call }: ConditionResult) =>
        results.push({ transition, condition: condition || guardName(guard), outcome, threw, call });
      let outcome: boolean | undefined;
      try {
        outcome = evaluateLiveGuard(guard, { snapshot, args, system: macrostep.system, explain, report });
        return outcome;
      } finally {
        if (isEventless) for (const listener of listeners) listener.eventless(snapshot, results, outcome);
      }
    },
    selected(found) {
      const results = searched;
      searched = [];
      for (const listener of listeners) listener.selected(macrostep.snapshot(), results, found);
    },
  };
  try {
    return macrostep.run();
  } finally {
    for (const listener of listeners) listener.end();
  }
}
