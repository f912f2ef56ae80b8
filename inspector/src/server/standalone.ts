import { SynodError } from '@synod/protocol';
import { buildStandaloneHtml } from '../model/saved-page.ts';
import { emptySystem } from '../model/system/state.ts';
import { readPageFiles } from './page-files.ts';
import { type Recording, recordingLines } from './recording.ts';

/**
 * Returns one HTML file that contains the inspector and a recording, and needs no server.
 * @throws SynodError `INSPECTOR_NOT_BUILT`.
 */
export async function standalonePage(recording: Recording, pageDirectory?: string): Promise<string> {
  const files = await readPageFiles(pageDirectory);
  const text = (pattern: RegExp): string => {
    const found = [...files].find(([path]) => pattern.test(path));
    if (!found)
      throw new SynodError(
        'INSPECTOR_NOT_BUILT',
        'The page is not built. Run "npm --prefix inspector run build:page".',
      );
    return found[1].body.toString();
  };
  const { about, verdict, verdicts, unit = 'ms' } = recording;
  return buildStandaloneHtml(
    {
      script: text(/^\/assets\/index-.*\.js$/),
      style: text(/^\/assets\/index-.*\.css$/),
      worker: text(/^\/assets\/elk-worker.*\.js$/),
    },
    {
      head: { about, unit, ...(verdict !== undefined && { verdict }) },
      base: emptySystem,
      verdicts,
      lines: recordingLines(recording),
    },
  );
}
