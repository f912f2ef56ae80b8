import { computed, signal } from '@preact/signals';
import type { TourInfo } from '../../src/model/system/tours.ts';

/** The tours that the server offers. */
export const tours = signal<readonly TourInfo[]>([]);
/** The id of the current tour. */
export const tourId = signal<string | undefined>(undefined);
/** The number of the step that is shown, from 0. */
export const tourStep = signal(0);
export const currentTourStep = computed(() => tours.value.find(({ id }) => id === tourId.value)?.steps[tourStep.value]);
/** Whether the user has asked for the start page. */
export const wantsStartPage = signal(false);
