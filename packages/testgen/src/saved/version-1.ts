// The released functions for saved runs, which return them in the shape of version 1.

import type { PropertyFailure } from '../random/explored.ts';
import type { TestStep } from '../steps/test-case.ts';
import { encodeSavedRun, parseSavedRun, type SavedRun, savedRunOf } from './file.ts';

export const PROPERTY_REPLAY_VERSION = 1;

export interface PropertyReplay extends Omit<SavedRun, 'command'> {
  readonly version: typeof PROPERTY_REPLAY_VERSION;
  readonly steps: readonly TestStep[];
  readonly run?: SavedRun['steps'];
}

const toVersion1 = ({ command, ...run }: SavedRun) =>
  ({ ...run, version: 1, ...(command !== 'property' && { run: run.steps, steps: [] }) }) as PropertyReplay;

export const encodePropertyReplay: (file: PropertyReplay) => string = (file) => encodeSavedRun(file);
export const parsePropertyReplay = (json: string): PropertyReplay => toVersion1(parseSavedRun(json));
export const recordPropertyReplay = (
  about: Pick<PropertyReplay, 'module' | 'role' | 'properties' | 'adapter' | 'machine' | 'seed' | 'real'>,
  failure: PropertyFailure,
): PropertyReplay => toVersion1(savedRunOf({ ...about, command: 'property' }, failure));
