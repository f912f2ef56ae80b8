// For Synod's other packages. This entry is not published.

export {
  type BundlerFeatures,
  bundlerFeatures,
  type ExportReference,
  loadExport,
  loadModule,
  type ModuleExports,
  referenceOf,
} from '@synod/files/internal/modules';
export { type Coverage, mergeCoverage } from './coverage.ts';
export { BUSIEST, describeFault, FAULT_NAMES, parseSchedule } from './faults.ts';
export { DEFAULT_CHOICE_ID, type SimulationChoice } from './fork/choices.ts';
export type { Deviation, StopPoint } from './fork/controller.ts';
export { type StoppedRun, turnAt } from './fork/until.ts';
export { parseFaults } from './intensities.ts';
export { fingerprintOf } from './load/fingerprint.ts';
export { loadSpecification, resolveModuleFile, type SpecificationReference } from './load/specification.ts';
export { PropertyMonitor } from './monitor.ts';
export { configurationOf, resolveSimulationPlan, simulationOf } from './options.ts';
export { lessonOf, type PlayedSimulation } from './play/lesson.ts';
export { PlayedRun } from './play/run.ts';
export { optionsOfReplay, type ReplayResult } from './replay.ts';
export { parseSeeds, runSeeds, type SeedRange, type SeedsResult } from './seeds.ts';
export type { ShrinkSize } from './shrink.ts';
export { type SwarmProgress, swarmBy } from './swarm.ts';
