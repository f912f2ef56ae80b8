export { createEntityClient } from './client.ts';
