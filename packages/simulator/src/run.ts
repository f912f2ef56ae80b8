// `synod/simulator/run`: the entry for tests that are made of replay files. It loads neither a compiler nor a pool of workers.
export { simulate } from './simulate.ts';
