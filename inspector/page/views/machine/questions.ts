import { signal } from '@preact/signals';
import type { AnswerFrame, GuideAnswers, GuideQuestion } from '../../../src/model/system/machine-guide.ts';
import type { MachineFrame } from '../../../src/model/system/machine-page.ts';

/** Changes with each load of the machine. Undefined while the chart may not be that of the saved code. */
export const codeVersion = signal<number | undefined>(undefined);

const awaited = new Map<number, (frame: AnswerFrame) => void>();
let socket: WebSocket | undefined;
let lastId = 0;
let loads = 0;

/** Sends all further questions through a new connection. */
export function askThrough(connection: WebSocket): void {
  socket = connection;
  socket.addEventListener('close', () => {
    codeVersion.value = undefined;
    awaited.clear();
  });
}

export function noteFrame(frame: MachineFrame): void {
  if (frame.type === 'answer') awaited.get(frame.id)?.(frame);
  if (frame.type !== 'state') return;
  const isCurrent = !frame.state.isLoading && frame.state.problem === undefined;
  codeVersion.value = isCurrent ? (codeVersion.value ?? ++loads) : undefined;
}

/** A question may get no answer once `codeVersion` has changed. */
export const ask = <Question extends GuideQuestion>(question: Question): Promise<GuideAnswers[Question['about']]> =>
  new Promise((resolve, reject) => {
    const id = ++lastId;
    awaited.set(id, (frame) => {
      awaited.delete(id);
      if ('answer' in frame) resolve(frame.answer as GuideAnswers[Question['about']]);
      else reject(new Error(frame.problem.replace(/^USAGE: /, '')));
    });
    socket?.send(JSON.stringify({ type: 'ask', id, question }));
  });
