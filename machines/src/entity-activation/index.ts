export { specification } from './verify/specification.ts';
