export { createEntityClient } from './client.ts';
export { createEntityList } from './list.ts';
