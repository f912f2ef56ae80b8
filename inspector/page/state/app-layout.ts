import { computed, signal } from '@preact/signals';
import { showsApp } from './app-runs.ts';
import { isPresenting } from './panes.ts';
import { readPreference, storePreference } from './preferences.ts';
import { recording } from './store.ts';

/** Whether the page watches a running app. Such a page shows its timeline and most tools only on request. */
export const watchesApp = computed(() => showsApp.value && !recording.value && !isPresenting.value);

/** A part of a running app's page that is hidden until the user asks for it. */
export interface OptionalPart {
  readonly isShown: () => boolean;
  /** Shows or hides the part, and stores the choice. */
  readonly show: (isWanted: boolean) => void;
}

function optionalPart(name: string): OptionalPart {
  const wanted = signal(readPreference(name) === 'shown');
  return {
    isShown: () => wanted.value || !watchesApp.value,
    show: (isWanted) => {
      wanted.value = isWanted;
      storePreference(name, isWanted ? 'shown' : undefined);
    },
  };
}

export const timelinePart = optionalPart('app-timeline');
export const toolsPart = optionalPart('app-tools');
