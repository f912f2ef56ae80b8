// The runtime runs these charts, so they are in a package that it can import.
export { receiver, sender } from '@synod/protocol/internal/session';
export { specification } from './verify/specification.ts';
