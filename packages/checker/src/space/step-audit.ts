import type { StepProperty } from '@synod/protocol/internal/define';
import type { HostStep, Stepper } from '@synod/protocol/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

/** Looks at an actor's steps for warnings, and for a dependence on random numbers or the time. */
export interface StepAudit {
  execute(event: string | undefined, execute: () => HostStep): HostStep;
  probeStart(step: HostStep, seed: number, start: (seed: number) => HostStep): void;
  probeStep(step: HostStep, before: AnyMachineSnapshot, event: EventObject, stepper: Stepper): void;
  judge(step: HostStep): StepProperty[];
}
