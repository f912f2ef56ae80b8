// `synod/simulator/run`: the entry for tests that are generated from replay files. It loads neither a compiler nor a
// pool of workers.

export { resimulate } from './resimulate.ts';
export { simulate } from './simulate.ts';
