import type { PhiInput } from '@synod/machines/internal/phi-accrual';
import { phiProtocol } from '@synod/machines/phi-accrual';
import type { Address } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import { compile, type Engine } from '@synod/statechart';
import type { FailureDetector } from './detectors.ts';

const HEART: Address = 'heart@p';
const SELF: Address = 'phi@q';

/**
 * The settings of the machine except the threshold.
 * The minimum deviation is small, so that the curve shows the estimate and not this limit.
 */
export const PHI_SETTINGS = { windowSize: 200, minDeviationMs: 10, acceptablePauseMs: 0 } satisfies Partial<PhiInput>;

const engine: Engine = compile(phiProtocol.machine);

/** Wraps the φ-accrual machine. After each heartbeat, it sets a timer for the moment when φ reaches the threshold. */
export function phiDetector(threshold: number): FailureDetector {
  const input: PhiInput = {
    ...{ self: SELF, seed: 1, watched: HEART },
    ...PHI_SETTINGS,
    ...{ threshold, failThreshold: 2 * threshold },
  };
  let { snapshot } = engine.initial(input);
  return {
    name: 'φ-accrual',
    parameter: threshold,
    heartbeat(arrivedMs) {
      const step = engine.step(snapshot, toReceivedEvent({ type: 'Heartbeat', life: 1 } as never, HEART, arrivedMs));
      snapshot = step.snapshot;
      for (const effect of step.effects) {
        if (effect.kind === 'setTimer' && effect.id.includes('.threshold.')) return effect.delayMs;
      }
      return Number.POSITIVE_INFINITY;
    },
  };
}
