import { effect, signal } from '@preact/signals';
import { adjacentStoryLine, stepStoryLine, storyLines } from '../../state/narration.ts';
import { recording, seek, storedRecordRange } from '../../state/store.ts';

/** How long each line is shown during playback. */
const LINE_MS = 2_500;

/** Whether the story plays line by line. */
export const isPlayingStory = signal(false);

/** Starts or stops playing the story. At the last line, starts again from the beginning. */
export function toggleStoryPlayback(): void {
  if (!isPlayingStory.value && storyLines.value.length > 0) {
    if (!adjacentStoryLine(1)) seek(storedRecordRange.value.first);
    stepStoryLine(1);
  }
  isPlayingStory.value = !isPlayingStory.value;
}

effect(() => {
  if (!isPlayingStory.value) return undefined;
  const timer = setInterval(() => {
    if (adjacentStoryLine(1)) return stepStoryLine(1);
    isPlayingStory.value = false;
    if (!recording.value) seek(storedRecordRange.value.length);
  }, LINE_MS);
  return () => clearInterval(timer);
});
