export { coordinator, participant } from './protocol.ts';
export { resource } from './resource.ts';
export { specification } from './verify/specification.ts';
