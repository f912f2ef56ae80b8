import { signal } from '@preact/signals';
import type { Verdicts } from '../../src/model/system/verdicts.ts';

/** The check results for the current run, if any. */
export const verdicts = signal<Verdicts | undefined>(undefined);
