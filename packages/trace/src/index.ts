export { linesOf } from '@synod/files/internal/text';
export { type SpaceTimeOptions, spaceTime } from './diagram/space-time.ts';
export { behaviourOf, firstDifference } from './difference.ts';
export { Recorder } from './recorder.ts';
