import { describeError } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { WebSocket } from 'ws';
import { tryParseJson } from '../json.ts';
import { type GuideAnswer, type GuideQuestion, questionFrameSchema } from '../model/system/machine-guide.ts';
import {
  type MachineFrame,
  type MachinePageState,
  type MachineReply,
  type MachineRequest,
  machineRequestSchema,
} from '../model/system/machine-page.ts';
import type { InspectorServer } from './options.ts';
import { readPageFiles } from './page-files.ts';
import { Inspector } from './server.ts';

const frameSchema = v.variant('type', [machineRequestSchema, questionFrameSchema]);

/** Loads and steps the machines that the page shows. All open pages share one run. */
export interface MachineHost {
  answer(question: GuideQuestion): Promise<GuideAnswer>;
  /** Calls `listener` now and after each change. Returns a function that stops doing so. */
  subscribe(listener: (state: MachinePageState) => void): () => void;
  handle(request: MachineRequest): Promise<MachineReply>;
}

/** Starts an inspector whose page plays a machine. @throws SynodError as `startInspector`. */
export async function startMachineInspector(host: MachineHost, port: number): Promise<InspectorServer> {
  const files = new Map(await readPageFiles());
  const index = files.get('/index.html');
  const html = index?.body.toString().replace('id="app"', 'id="app" data-page="machine"');
  if (index && html) files.set('/index.html', { ...index, body: Buffer.from(html) });
  const inspector = new Inspector(files, {}, { acceptPage: (socket, mayAct) => accept(socket, mayAct, host) });
  await inspector.listen(port);
  return inspector;
}

function accept(socket: WebSocket, mayAct: boolean, host: MachineHost): void {
  const send = (frame: MachineFrame) => socket.send(JSON.stringify(frame));
  const unsubscribe = host.subscribe((state) => send({ type: 'state', state }));
  socket.on('close', unsubscribe);
  socket.on('message', (data) => {
    const { success, output: request } = v.safeParse(frameSchema, tryParseJson(data.toString()));
    if (!success || !mayAct) return socket.close(4400, 'FRAME_INVALID: this page cannot send this frame.');
    if (request.type === 'ask')
      return void host.answer(request.question).then(
        (answer) => send({ type: 'answer', id: request.id, answer }),
        (error) => send({ type: 'answer', id: request.id, problem: describeError(error) }),
      );
    host.handle(request).then(
      (reply) => reply && send('code' in reply ? { type: 'test', test: reply } : reply),
      (error) => send({ type: 'refused', request: request.type, text: describeError(error) }),
    );
  });
}
