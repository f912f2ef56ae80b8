export { bank } from './bank.ts';
export { type ChandyLamportOptions, chandyLamport } from './recipe.ts';
export { recorder } from './recorder.ts';
export { specification } from './verify/specification.ts';
