// The entry point `synod/testgen/play`, imported by generated tests. It loads neither the generator nor the runtime.

export { inVirtualTime } from '@synod/protocol/internal';
export type { Adapter, AssertionAdapter, Implementation } from '../implementation.ts';
export { callFactory, toMachine } from '../load/to-machine.ts';
export { machineOf } from '../protocols/role.ts';
export type { Expectation, Stimulus, TestCase, TestStep } from '../test-case.ts';
export { withGuards } from '../world/guarded-input.ts';
export { actor, anything, instance } from '../write/instance.ts';
export { returns } from '../write/returns.ts';
export * from './deprecated.ts';
export { StepFailed } from './failure.ts';
export type { MachineAdapterOptions } from './machine-adapter.ts';
export { machineAdapter } from './machine-adapter.ts';
export { type PlayOptions, play } from './play.ts';
