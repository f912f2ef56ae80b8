// The entry point `synod/testgen/play`, imported by generated tests. It loads neither the generator nor the runtime.

export { inVirtualTime, packageStandIn } from '@synod/statechart/internal';
export { callFactory, toMachine } from '../load/to-machine.ts';
export type { Adapter, AssertionAdapter, Implementation } from '../steps/implementation.ts';
export type { Expectation, Stimulus, TestCase, TestStep } from '../steps/test-case.ts';
export { credentialsOf } from '../values/case-values.ts';
export { withGuards } from '../values/guarded-input.ts';
export { actor, anything, instance } from '../values/instance.ts';
export { returns } from '../values/returns.ts';
export { forModel } from './assertions.ts';
export { StepFailed } from './failure.ts';
export { play } from './guarded-play.ts';
export type { MachineAdapterOptions } from './machine-adapter.ts';
export { machineAdapter } from './machine-adapter.ts';
export type { PlayOptions } from './play.ts';
export { machineOf } from './role.ts';
