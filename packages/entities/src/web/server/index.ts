export { serveEntities } from './handler.ts';
export { serveKinds } from './kinds.ts';
