import type { TraceRecord } from '@synod/protocol';
import { type AppEvent, AppLog, isAppEvent } from '../../src/model/app/log.ts';
import { TraceStore } from '../../src/model/store/trace-store.ts';
import { NODE_UP } from '../../src/model/system/state.ts';

/** The events that the page lists for the records of the node `app`. */
export function listedEvents(records: readonly TraceRecord[]): readonly AppEvent[] {
  const trace = new TraceStore();
  const up = { ...records[0], type: 'note', code: NODE_UP, text: '' };
  trace.append([up, ...records].map((record) => JSON.stringify(record)));
  const log = new AppLog(trace);
  log.go();
  return log.runs.flatMap(({ entries }) => entries.filter(isAppEvent));
}
