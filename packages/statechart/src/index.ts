export type { Effect } from './authoring/effects.ts';
export { compile, compileLogic } from './step/compile.ts';
export { engineFor } from './step/engine-for.ts';
export { createEngine, type Engine, type Step, step } from './step/step.ts';
