import type { NarratedLine } from '../narrator/lines.ts';
import type { SystemState } from '../system/state.ts';
import { type AppLogEntry, isAppEvent } from './log.ts';
import { actorName, outcomeOf } from './outcome.ts';

const APP_SOURCES: readonly unknown[] = ['createSynodInspector', '@statelyai/inspect'];

/** Whether all nodes are plain XState apps. */
export function hasOnlyApps(system: SystemState): boolean {
  const nodes = Object.values(system);
  return nodes.length > 0 && nodes.every(({ about }) => APP_SOURCES.includes(about.from));
}

/** The story line for an entry of an app's log. */
export function narrateAppEntry(entry: AppLogEntry): NarratedLine {
  const { index, at } = entry;
  if (!isAppEvent(entry)) return { index, at, tone: 'plain', who: actorName(entry.actor), text: entry.text };
  const { kind, who, text, detail } = outcomeOf(entry);
  return { index, at, tone: kind === 'threw' ? 'fault' : 'plain', who, text, detail };
}
