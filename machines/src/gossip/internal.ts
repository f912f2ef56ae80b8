// For Synod's other packages. This entry is not published.

export {
  type ConvergenceOptions,
  type ConvergenceResult,
  convergence,
  type EngineOf,
  type EpidemicOptions,
  type EpidemicResult,
} from './verify/epidemic.ts';
