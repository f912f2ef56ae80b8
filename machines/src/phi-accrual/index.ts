export { type PhiSettings, phi, silenceUntil } from './context.ts';
export { phiProtocol } from './protocol.ts';
export { specification } from './verify/specification.ts';
