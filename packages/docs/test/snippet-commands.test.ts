/** @module-tag exhaustive */

import { afterAll, it } from 'vitest';
import { snippets } from '../src/snippets.ts';
import { uninstall } from './support/project.ts';
import { byFile, runCommands } from './support/run-snippets.ts';

afterAll(uninstall);

for (const [file, commands] of byFile(snippets().filter(({ how }) => how === 'command')))
  it(`runs the commands of ${file}`, () => runCommands(commands));
