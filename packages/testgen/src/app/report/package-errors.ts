import { originOf } from '@synod/files/internal/modules';
import { errorAtEndOf } from '../guesses/run-error.ts';
import type { App } from '../model/app.ts';
import type { AppFailure } from '../model/result.ts';
import { followSteps } from '../search/confirm.ts';

/** Adds a note to an error of an installed package. The check cannot tell a wrong call from a missing setup. */
export function withPackageNote(app: App, failure: AppFailure): AppFailure {
  const { kind, input, steps, story } = failure;
  const file = kind === 'error' ? originOf(errorAtEndOf(followSteps(app, input, steps))) : undefined;
  const name = file?.replaceAll('\\', '/').match(/.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/)?.[1];
  if (!name || ['xstate', 'synod', 'synod-tools'].includes(name)) return failure;
  const note = `The package ${name} threw this error. If your app sets it up elsewhere, do that before the check, as with --setup.`;
  return { ...failure, story: story.with(-1, [...(story.at(-1) ?? []), note]) };
}
