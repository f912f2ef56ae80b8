import { exportEntities, importEntities } from '@synod/entities';
import { beginWrite } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import { interruptible } from '@synod/terminal/interrupt';
import { countWithNoun, EXIT, formatCount, Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { outStream } from '@synod/terminal/stdout';
import { type StoreFlags, withStore } from './store.ts';
import { entitiesText } from './text.ts';

type Totals = Awaited<ReturnType<typeof exportEntities>>;
type Transfer = (options: Omit<Parameters<typeof exportEntities>[0], 'to'>) => Promise<Totals>;

function totalsText({ kinds, entities, records }: Totals): string {
  const counts = Object.entries(kinds).map(([name, count]) => `${name}: ${formatCount(count)}`);
  return `${entitiesText(entities)} (${counts.join(', ')}) and ${countWithNoun(records, 'history record')}`;
}

function runTransfer(verb: 'export' | 'import', file: string, flags: StoreFlags, transfer: Transfer): Promise<void> {
  const output = new Output(flags.json === true);
  const status = createStatusLine(output);
  const onProgress = (totals: Totals) => totals.entities > 0 && status.update(`${totalsText(totals)} so far`);
  return interruptible(async (signal) => {
    try {
      const totals = await withStore(flags, `${verb}Entities`, ({ system, store }) =>
        transfer({ system, store, signal, onProgress }),
      ).finally(status.stop);
      const text = `${verb}ed ${totalsText(totals)}`;
      if (verb === 'export' && file === '-') output.remark(text);
      else output.result(text, { file, ...totals });
    } catch (error) {
      if (!signal.aborted || error !== signal.reason) throw error;
      output.remark(`Stopped by Ctrl-C; nothing was ${verb}ed.`);
      process.exitCode = EXIT.unknown;
    }
  });
}

const exportToStdout: Transfer = (options) => {
  // `endOnClosedPipe` exits with status 0 unless its SIGHUP has a listener.
  process.stdout.prependOnceListener('error', () => process.once('SIGHUP', () => {}));
  return exportEntities({ ...options, to: outStream() }).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'EPIPE') throw cause;
    const text = 'The export is incomplete, because the pipe was closed; check the command that reads it.';
    throw new SynodError('FILE_UNWRITABLE', text, { cause });
  });
};

export async function runExport(file: string, flags: StoreFlags & { readonly overwrite?: boolean }): Promise<void> {
  // Unlike this command, `exportEntities` replaces any file.
  if (file !== '-') beginWrite(file, { replaces: flags.overwrite ? 'export of entities' : undefined }).discard();
  await runTransfer('export', file, flags, (options) =>
    file === '-' ? exportToStdout(options) : exportEntities({ ...options, to: file }),
  );
}

export const runImport = (file: string, flags: StoreFlags): Promise<void> =>
  runTransfer('import', file, flags, (options) =>
    importEntities({ ...options, from: file === '-' ? process.stdin : file }),
  );
