import { batch, effect, untracked } from '@preact/signals';
import { chosenObserver, markedNodes } from '../state/membership.ts';
import { isPlayed } from '../state/play.ts';
import { notice, selectNode, skippedCount, trace } from '../state/store.ts';
import { bookmarks, playing } from '../timeline/playback.ts';
import { openedState, selectedChip } from '../views/overview/roles.ts';
import { isPlayingStory } from '../views/story/story-playback.ts';
import { endDrawingPartition, selectedLink } from '../views/topology/state.ts';

/** Clears what the visitor has chosen in a played run, whenever the next run begins. */
export function forgetChoicesOfOldRuns(): void {
  effect(() => {
    void trace.value;
    if (isPlayed.peek()) untracked(() => batch(forgetChoices));
  });
}

function forgetChoices(): void {
  selectNode(undefined);
  endDrawingPartition();
  for (const choice of [selectedChip, openedState, selectedLink, chosenObserver, notice]) choice.value = undefined;
  markedNodes.value = [];
  bookmarks.value = [];
  playing.value = false;
  isPlayingStory.value = false;
  skippedCount.value = 0;
}
