export type { DetectorContext, DetectorInput } from './context.ts';
export { type HeartContext, type HeartInput, heartMachine, heartProtocol } from './heart.ts';
export { detectorMachine } from './machine.ts';
export type { DetectorMessage, Heartbeat } from './messages.ts';
export { detectorProtocol } from './protocol.ts';
export type { DetectorEmitted } from './rules.ts';
export { LATE_MS } from './standstill.ts';
export { specification } from './verify/specification.ts';
