import type { Story } from '../story/story.ts';

/** The snapshot for which an actor records its state with this record, if the `view` of its protocol says so. */
export function cutAt(story: Story, index: number): string | undefined {
  const cut = story.worldAt(story.length)[story.node(index)]?.actors[story.actor(index)]?.chart.view?.cut;
  if (cut?.event !== story.label(index)) return undefined;
  const record = story.record(index);
  return record.type === 'emit' ? JSON.stringify(Reflect.get(record.event, cut.field)) : undefined;
}
