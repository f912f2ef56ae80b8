export { callee } from './callee.ts';
export { caller } from './caller.ts';
export { specification } from './verify/specification.ts';
