export { type ConnectOptions, type ConnectTarget, connect } from './client/connect.ts';
export * from './portable.ts';
export type { ServeOptions } from './server/options.ts';
export { serve } from './server/serve.ts';
