export { server } from './server.ts';
export { specification } from './verify/specification.ts';
export { viewService } from './view-service.ts';
