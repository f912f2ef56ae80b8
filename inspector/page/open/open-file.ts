import { signal } from '@preact/signals';
import { isSynodError } from '@synod/protocol';
import { streamRunFile } from '../../widgets/read-run.ts';
import { connectToServer, disconnectFromServer } from '../state/connection.ts';
import { appendLines, beginRecording, createEventLoopYielder } from '../state/run.ts';
import { loading, notice, notifyTraceChanged } from '../state/store.ts';
import { isStandalone, openEmbeddedRun } from './standalone.ts';

/** The open file's name, and the fraction of it read so far. */
export const openedFile = signal<{ readonly name: string; readonly share: number } | undefined>(undefined);

let opening = 0;

/** Replaces the current run with the one in a file. Errors appear as a notice. */
export async function openFile(file: File): Promise<void> {
  const mine = ++opening;
  const isOther = () => mine !== opening;
  disconnectFromServer();
  openedFile.value = { name: file.name, share: 0 };
  notice.value = undefined;
  try {
    await read(file, isOther);
  } catch (error) {
    if (isOther()) return;
    if (!isSynodError(error) && !(error instanceof DOMException)) throw error;
    const code = isSynodError(error) ? error.code : 'FILE_UNREADABLE';
    notice.value = { ok: false, text: `${code}: ${error.message}` };
    closeOpenedFile();
  } finally {
    if (!isOther()) loading.value = false;
  }
}

/** Closes the file and returns to the original run. */
export function closeOpenedFile(): void {
  opening++;
  openedFile.value = undefined;
  if (isStandalone) void openEmbeddedRun();
  else connectToServer();
}

async function read(file: File, isOther: () => boolean): Promise<void> {
  let isFirst = true;
  let bytes = 0;
  const yieldToPage = createEventLoopYielder(
    () => (openedFile.value = { name: file.name, share: Math.min(1, bytes / file.size) }),
  );
  for await (const { head, lines } of streamRunFile(file)) {
    if (isOther()) return;
    if (isFirst) beginRecording({ ...head, about: { file: file.name, ...head.about } });
    isFirst = false;
    appendLines(lines);
    for (const line of lines) bytes += line.length + 1;
    await yieldToPage();
  }
  if (isOther()) return;
  notifyTraceChanged();
}
