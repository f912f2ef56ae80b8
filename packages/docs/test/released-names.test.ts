/** @module-tag exhaustive */
/** @module-tag upgrade */

import { expectReleasedNames } from '@synod/test-support/released-names';
import { afterAll, it } from 'vitest';
import { installedApp, uninstall } from './support/project.ts';

afterAll(uninstall);

it('the installed package has every name of every release, with its type', async () => {
  await expectReleasedNames(await installedApp());
});
