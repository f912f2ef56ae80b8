export { compile, compileLogic } from './compile/compile.ts';
export type { Effect } from './effects.ts';
export { engineFor } from './engine-for.ts';
export { createEngine, type Engine, type Step, step } from './step.ts';
