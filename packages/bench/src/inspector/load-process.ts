import { once } from 'node:events';
import { encodeTrace } from '@synod/protocol';
import { traceHeader } from '@synod/protocol/internal/trace';
import { WebSocket } from 'ws';
import { SyntheticNode } from './load.ts';

// Publishes records for many nodes at a fixed rate, then prints how many it sent.
// It uses little CPU time, because the measured page runs on the same machine.

const [url = '', token = '', nodes = '100', rate = '20000', seconds = '60'] = process.argv.slice(2);
/** The minimum interval between two frames of a real publisher. */
const FRAME_MS = 20;
const RECORDS_OF_A_STEP = 4;

const made = Array.from({ length: Number(nodes) }, (_, at) => new SyntheticNode(at + 1, Number(nodes)));
const sockets = await Promise.all(
  made.map(async (node) => {
    const socket = new WebSocket(url, { headers: { authorization: `Bearer ${token}` }, perMessageDeflate: false });
    await once(socket, 'open');
    socket.send(`${encodeTrace(traceHeader({ node: node.node }))}\n${encodeTrace(node.spawn(performance.now()))}`);
    return socket;
  }),
);

const begun = performance.now();
const lengthMs = Number(seconds) * 1_000;
let count = made.length;
let turn = 0;
for (let now = begun; now - begun < lengthMs; now = performance.now()) {
  const frames = made.map(() => '');
  // Catch up with the rate if a tick is late.
  for (; count < made.length + ((now - begun) / 1_000) * Number(rate); count += RECORDS_OF_A_STEP) {
    const at = turn++ % made.length;
    frames[at] += (made[at] as SyntheticNode).lines(now, at);
  }
  for (const [at, frame] of frames.entries()) if (frame !== '') sockets[at]?.send(frame);
  await new Promise((resolve) => setTimeout(resolve, FRAME_MS));
}
await Promise.all(
  sockets.map(async (socket) => {
    socket.close();
    await once(socket, 'close');
  }),
);
process.stdout.write(`${count}\n`);
process.exit(0);
