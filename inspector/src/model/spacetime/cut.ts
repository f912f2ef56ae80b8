import type { TraceStore } from '../store/trace-store.ts';

/** The id of the global snapshot in which this record saves an actor's state. Requires `chart.view.cut`. */
export function snapshotIdAt(trace: TraceStore, index: number): string | undefined {
  const cut = trace.systemAt(trace.length)[trace.node(index)]?.actors[trace.actor(index)]?.chart.view?.cut;
  if (cut?.event !== trace.label(index)) return undefined;
  const record = trace.record(index);
  return record.type === 'emit' ? JSON.stringify(Reflect.get(record.event, cut.field)) : undefined;
}
