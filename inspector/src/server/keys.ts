import { isSynodError, SynodError } from '@synod/protocol';
import { SecretPolicy } from '@synod/protocol/internal/secrets';
import { describeError } from '@synod/statechart/internal';
import { failedWriteNote, sentWriteNote } from '../model/narrator/writes.ts';
import type { KeyFrame } from '../model/system/control-frame.ts';
import type { Controls } from './controls.ts';
import { inspectorRecord, type TraceHub } from './hub.ts';

/** Whether a write that threw this error may have taken effect. */
export const mayHaveWritten = (error: unknown): boolean => !(isSynodError(error) && error.definite);

/**
 * Reads or writes a key for a page, and returns the value that it read. Notes in the trace let the story follow a
 * write. They have no value, and hide credentials as a node's records do.
 * @throws SynodError `CONTROL_UNAVAILABLE`, or the error of the control.
 */
export async function accessKey(
  frame: KeyFrame,
  controls: Controls | undefined,
  hub: TraceHub,
): Promise<string | null | undefined> {
  if (frame.control === 'read' && controls?.read) {
    const value = await controls.read(frame.key);
    return value && SecretPolicy.of().text(value);
  }
  if (frame.control !== 'write' || !controls?.write)
    throw new SynodError('CONTROL_UNAVAILABLE', `This inspector has no control "${frame.control}".`);
  const key = SecretPolicy.of().text(frame.key);
  const noted = new Set<string>();
  const note = (text: string): void => {
    const [node] = Object.keys(hub.world);
    if (node !== undefined && !noted.has(text))
      hub.note(inspectorRecord(node, { type: 'note', code: 'CONTROL', text }));
    noted.add(text);
  };
  try {
    await controls.write(frame.key, frame.value, (command) => note(sentWriteNote(key, command)));
    return undefined;
  } catch (error) {
    note(failedWriteNote(key, mayHaveWritten(error), SecretPolicy.of().text(describeError(error))));
    throw error;
  }
}
