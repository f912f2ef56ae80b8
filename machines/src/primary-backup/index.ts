export type { StoreReply, StoreRequest, StoreValue } from '../_shared/store/messages.ts';
export type { ServerContext, ServerInput, ServerSettings } from './context.ts';
export type { View } from './messages.ts';
export { server } from './server.ts';
export { specification } from './verify/specification.ts';
export { type ViewServiceContext, type ViewServiceInput, viewService } from './view-service.ts';
