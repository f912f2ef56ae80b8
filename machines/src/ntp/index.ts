export { read } from './clock.ts';
export { errorBound } from './context.ts';
export { ntp } from './machine.ts';
export { specification } from './verify/specification.ts';
