/** The fact of a trace's header by which an app says that it takes events. */
export const ACCEPTS_EVENTS = 'acceptsEvents';
