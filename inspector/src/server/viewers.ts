import { describeError } from '@synod/statechart/internal';
import type { WebSocket } from 'ws';
import { tryParseJson } from '../json.ts';
import { encodeTextFrame } from '../model/system/lines.ts';
import { PAGE_PROTOCOL_VERSION, type ServerFrame } from '../model/system/wire.ts';
import type { Lab } from './lab.ts';
import { LabSession } from './lab-session.ts';
import { type Recording, recordingMetadata } from './recording.ts';
import type { RecordingDownloads } from './recordings.ts';

/** Shows a recording to a page and, with a `lab`, starts a session that continues from it. */
export function acceptRecordingPage(
  socket: WebSocket,
  recording: Recording,
  { recordings, lab }: { readonly recordings: RecordingDownloads; readonly lab: Lab | undefined },
): void {
  const sender = new RecordingSender(socket, recordings);
  sender.show(recording);
  if (!lab) return;
  const { about, unit } = recording;
  const session = new LabSession(lab, {
    send: (frame) => socket.send(encodeTextFrame(frame)),
    show: (run) => sender.show({ ...run, about, ...(unit && { unit }) }),
  });
  socket.on('message', (data) => {
    if (!session.take(tryParseJson(data.toString())))
      socket.close(4400, 'FRAME_INVALID: this page can send only lab frames.');
  });
}

/** Sends recordings to a page, each replacing the previous one. */
class RecordingSender {
  readonly #socket: WebSocket;
  readonly #recordings: RecordingDownloads;
  #path = '';

  constructor(socket: WebSocket, recordings: RecordingDownloads) {
    this.#socket = socket;
    this.#recordings = recordings;
    socket.on('close', () => recordings.withdraw(this.#path));
  }

  show(recording: Recording): void {
    this.#recordings.withdraw(this.#path);
    const path = this.#recordings.offer(recording, (error) => {
      // For example, the file may have been deleted while being read.
      if (path === this.#path) this.#send({ type: 'trouble', text: describeError(error) });
    });
    this.#path = path;
    this.#send({ type: 'recording', version: PAGE_PROTOCOL_VERSION, head: recordingMetadata(recording), lines: path });
    // Send verdicts before the records load, or the page would switch views while the user is reading.
    if (recording.verdicts) this.#send({ type: 'verdicts', verdicts: recording.verdicts });
  }

  #send(frame: ServerFrame): void {
    this.#socket.send(encodeTextFrame(frame));
  }
}
