import type { TraceRecord } from '@synod/protocol';
import type { XStateInspectionEvent } from '@synod/protocol/internal/observer';
import type { InspectionEvent } from 'xstate';
import { connectionRecord } from '../model/system/state.ts';
import { AppObserver } from './observer.ts';

/** Records an app without a server. Returns the function for XState's option `inspect`. */
export function recordApp(node: string, next: (record: TraceRecord) => void): (event: InspectionEvent) => void {
  next(connectionRecord(node, true, { from: 'createSynodInspector' }));
  // This may run within a seeded step, where a random id would change the values that the machine draws.
  const observer = new AppObserver(node, '0');
  observer.subscribe(next);
  return (event) => observer.next(event as unknown as XStateInspectionEvent);
}
