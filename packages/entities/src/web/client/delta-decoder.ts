import { applyChanges, type ProgressLog, positionOf } from '../../progress/logs.ts';
import type { DeltaMessage, JsonPatch } from '../deltas.ts';
import { MAX_STREAM_IDS, type StreamMessage } from '../wire.ts';

/** The view is kept as text, because the page may change the objects that it gets. */
interface Slot {
  readonly id: string;
  readonly json: string;
  readonly logs: readonly ProgressLog[];
}

function applyPatch(old: unknown, patch: JsonPatch, logs: readonly ProgressLog[]): unknown {
  if (patch === 0) return old;
  if ('is' in patch) return patch.is;
  if ('keep' in patch) return (logs[patch.from ?? -1]?.text ?? (old as string)).slice(0, patch.keep) + patch.append;
  const parts = Object(old);
  if ('fields' in patch)
    return Object.fromEntries(
      Object.entries(patch.fields).map(([key, field]) => [key, applyPatch(parts[key], field, logs)]),
    );
  const items: unknown[] = [];
  for (const item of patch.items) {
    if (typeof item !== 'number') items.push(applyPatch(parts[items.length], item, logs));
    else for (let count = 0; count < item; count++) items.push(parts[items.length]);
  }
  return items;
}

/** Completes the messages of one request. `known` is the progress that the page has from earlier requests. */
export function createDeltaDecoder(known: readonly ProgressLog[]) {
  const resumed = known.slice(0, MAX_STREAM_IDS);
  const slots = new Map<string, Slot>();

  function decode(message: StreamMessage | (DeltaMessage & Pick<StreamMessage, 'kind' | 'ms'>)): StreamMessage {
    if (!('slot' in message)) return message;
    const { kind, ms, slot, id, patch = 0, progress } = message;
    const key = `${kind} ${slot}`;
    const old = id === undefined ? (slots.get(key) as Slot) : { id, json: 'null', logs: resumed };
    const json = patch ? JSON.stringify(applyPatch(JSON.parse(old.json), patch, old.logs)) : old.json;
    const logs = progress ? applyChanges(old.logs, progress) : old.logs;
    slots.set(key, { id: old.id, json, logs });
    return { ...JSON.parse(json), kind, ms, id: old.id, logs };
  }

  return { deltas: resumed.map(positionOf), decode };
}
