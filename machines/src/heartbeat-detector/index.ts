export { heartProtocol } from './heart.ts';
export { detectorProtocol } from './protocol.ts';
export { specification } from './verify/specification.ts';
