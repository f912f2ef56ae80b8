import { eraseStored, openKind } from '@synod/entities/internal/operator';
import { countWithNoun, EXIT, Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { callerOf } from './repair.ts';
import { type StoreFlags, withStore } from './store.ts';

type EraseFlags = StoreFlags & { readonly by?: string; readonly copies?: 'erase' | 'keep' };

export async function runErase(name: string, id: string, fields: string[], flags: EraseFlags): Promise<void> {
  const output = new Output(flags.json === true);
  const status = createStatusLine(output);
  const onProgress = (records: number) => status.update(`erasing; ${countWithNoun(records, 'record')} changed so far`);
  const result = await withStore(flags, 'erase', (access) =>
    openKind(access, name, (kind) =>
      eraseStored(kind, id, { fields, copies: flags.copies, by: callerOf(flags) }, { onProgress }),
    ),
  ).finally(status.stop);
  const lines = [
    ...result.erased.map(({ field, places, records }) =>
      places + records === 0
        ? `${JSON.stringify(field)} was already empty or erased`
        : `erased ${JSON.stringify(field)} in ${countWithNoun(places, 'place')} and ${countWithNoun(records, 'record')} of the history`,
    ),
    ...result.missing.map((field) => `found no field ${JSON.stringify(field)}; check its spelling`),
    'not reached:',
    ...result.unreached.map((place) => `  ${place}`),
  ];
  output.result(lines.join('\n'), { kind: name, id, ...result });
  if (result.missing.length > 0) process.exitCode = EXIT.failed;
}
