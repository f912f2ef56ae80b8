export { acceptor, learner, proposer } from './protocol.ts';
export { specification } from './verify/specification.ts';
