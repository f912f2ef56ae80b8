import { SharedMemoryLink } from '../links/shared-memory.ts';
import type { Thread, ThreadConnectRequest } from '../links/thread.ts';
import type { CalleeTable } from './exporter.ts';

/**
 * Accepts calls from the thread at the other end.
 * Other messages, also those for other interfaces, are left to their listeners.
 */
export function serveThread(exporter: CalleeTable, thread: Thread): void {
  const onMessage = (message: Partial<ThreadConnectRequest> | null | undefined) => {
    if (message?.synodRpc?.interface !== exporter.name) return;
    const { synodRpc: hello, port, rings, forBytes } = message as ThreadConnectRequest;
    const link = new SharedMemoryLink(rings.toClient, rings.toServer, exporter.endFor(), forBytes);
    const close = () => {
      exporter.closers.delete(close);
      link.drain();
      link.close();
      port.close();
    };
    exporter.closers.add(close);
    // A port keeps its thread alive only while it has a listener for messages.
    port.on('message', () => {}).once('close', close);
    port.postMessage(exporter.answer(hello));
  };
  thread.on('message', onMessage);
  exporter.closers.add(() => thread.off('message', onMessage));
}
