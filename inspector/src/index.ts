export { type StoryLine, Storyteller, type ToldStory } from './pure/narrator/text.ts';
export { skewSchema } from './pure/world/control-frame.ts';
export type { Control, Faults, Groups, LinkControl, NodeControl, Skew } from './pure/world/controls.ts';
export {
  type LabAbilities,
  type LabChoice,
  type LabGraph,
  type LabMoment,
  type LabState,
  MAX_STEPS,
} from './pure/world/lab.ts';
export type { SeenMember, SeenMembers } from './pure/world/members.ts';
export type { TourAction, TourStep } from './pure/world/tours.ts';
export type {
  ClientHistory,
  ClientOperation,
  JudgedProperty,
  Span,
  ToldStep,
  Verdicts,
} from './pure/world/verdicts.ts';
export { type ActorView, NODE_GONE, type NodeView, type World } from './pure/world/world.ts';
export type { Permission } from './server/access.ts';
export type { Controls } from './server/controls.ts';
export type { GoOn, Lab, LabRun } from './server/lab.ts';
export type { InspectorOptions, InspectorServer, Stage, Tour } from './server/options.ts';
export type { Deliver } from './server/receivers/deliver.ts';
export type { Recording } from './server/recording.ts';
export { startInspector } from './server/server.ts';
export { standalonePage } from './server/standalone.ts';
