import { MessageChannel } from 'node:worker_threads';
import { SynodError } from '@synod/protocol';
import { systemClock } from '@synod/runtime/internal/wire';
import { allocateRings, SharedMemoryLink } from '../links/shared-memory.ts';
import type { Thread, ThreadConnectRequest } from '../links/thread.ts';
import type { RefusedFrame, RpcWelcome } from '../wire.ts';
import { type DialContext, type Dialer, helloRetryTimeouts, type RpcSession, serverUnreachableError } from './dial.ts';

const ENDED = { code: 'SERVER_CLOSED', message: 'The server was closed, or its thread has ended; start another one.' };

/**
 * Connects to a server in another thread.
 * Repeats the request, because another listener may consume messages that arrive before the server starts.
 */
export const dialThread =
  (thread: Thread): Dialer =>
  async (dialling) => {
    for (const waitMs of helloRetryTimeouts(dialling.connectMs)) {
      if ('threadId' in thread && thread.threadId === -1) throw serverUnreachableError('the thread', 'it has ended');
      const session = await knock(thread, dialling, waitMs);
      if (session) return session;
    }
    throw serverUnreachableError(
      'the thread',
      `no answer from "${dialling.hello.interface}" in ${dialling.connectMs} ms`,
    );
  };

const knock = (thread: Thread, { hello, end, lost }: DialContext, waitMs: number) =>
  new Promise<RpcSession | undefined>((resolve, reject) => {
    const { port1: port, port2 } = new MessageChannel();
    const { port1: ours, port2: forBytes } = new MessageChannel();
    const rings = allocateRings();
    const close = () => port.close();
    const timer = systemClock.setTimer(() => {
      port.removeAllListeners('message').close();
      ours.close();
      resolve(undefined);
    }, waitMs);
    // The listener keeps this thread alive, which waiting on the ring buffer does not.
    port.on('message', (answer: RpcWelcome | RefusedFrame) => {
      timer.cancel();
      if (answer.type === 'Refused') {
        close();
        return reject(new SynodError(answer.code, answer.message));
      }
      const link = new SharedMemoryLink(rings.toServer, rings.toClient, end, ours);
      port.once('close', () => {
        link.drain();
        link.close();
        lost(ENDED);
      });
      resolve({ link, welcome: answer, close });
    });
    thread.postMessage({ synodRpc: hello, port: port2, rings, forBytes } satisfies ThreadConnectRequest, [
      port2,
      forBytes,
    ]);
  });
