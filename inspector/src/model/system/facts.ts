/** The trace header field by which an app declares that it accepts events. */
export const ACCEPTS_EVENTS_FIELD = 'acceptsEvents';
