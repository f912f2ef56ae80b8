export { Storyteller } from './model/narrator/text.ts';
export { type AttachedInspector, type AttachOptions, attachInspector } from './server/attach.ts';
export type { InspectorOptions, InspectorServer, Tour, TourStage } from './server/options.ts';
export { startInspector } from './server/server.ts';
