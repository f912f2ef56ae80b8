import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

/** Writes the files that the players fetch: the inspector's built elements, and each run that a page names. */
export async function writeAssets(folder: string): Promise<void> {
  await cp(path('../node_modules/@synod/inspector/dist/elements'), join(folder, 'elements'), {
    recursive: true,
    filter: (file) => !['types', 'react.js'].includes(basename(file)),
  });
  // Record in a child process, because the commands print their results and set the exit status.
  await promisify(execFile)(path('../node_modules/.bin/jiti'), [path('record.ts'), folder]).catch(
    ({ message }: Error) => {
      // Skip the commands' own output, which precedes the list of failures.
      throw new Error(/^machines\/src\/[\s\S]*/m.exec(message)?.[0] ?? message);
    },
  );
}
