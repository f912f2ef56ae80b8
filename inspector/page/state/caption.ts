import { computed, signal } from '@preact/signals';
import type { RunCaption } from '../../src/model/system/wire.ts';
import { recording } from './store.ts';

/** The caption that the server has sent last. */
export const caption = signal<RunCaption>({});

/** The caption of the run that is shown. A recording, such as an opened file, has none. */
export const shownCaption = computed((): RunCaption => (recording.value ? {} : caption.value));
