// For Synod's other packages. This entry is not published.

export { standalonePage } from '../server/standalone.ts';
export type { ChartInTrace } from './chart-in.ts';
export type { Records, TracePosition } from './records.ts';
