import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, unusable } from './json-file.ts';

/** Directory in the data directory for what nodes had that are gone. */
const REMOVED = 'removed';

/**
 * Moves a node's directory away, so that the next node of this name starts with an empty one.
 * @returns where it is now; null if there was none.
 * @throws SynodError `DATA_DIRECTORY_UNUSABLE`.
 */
export async function setAside(directory: string, node: string): Promise<string | null> {
  const removed = join(directory, REMOVED);
  try {
    await mkdir(removed, { recursive: true, mode: 0o700 });
    const taken = await readdir(removed);
    let number = 1;
    while (taken.includes(`${node}-${number}`)) number++;
    const place = join(removed, `${node}-${number}`);
    await rename(join(directory, node), place);
    return place;
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return null;
    throw unusable(directory, cause);
  }
}
