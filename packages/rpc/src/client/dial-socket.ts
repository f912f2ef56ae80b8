import { SynodError } from '@synod/protocol';
import { type Socket, systemClock } from '@synod/runtime/internal/wire';
import type { LinkEndpoint, RpcLink } from '../links/link.ts';
import { SocketLink } from '../links/socket.ts';
import { malformedFrameError, type RpcHello, TO_CLIENT_SCHEMAS, type TracedMessage } from '../wire.ts';
import { type DialContext, type Dialer, type RpcSession, serverUnreachableError } from './dial.ts';

/** A token, or a function that is called for each connection. */
export type TokenSource = string | (() => string | Promise<string>) | undefined;

/** The socket operations that differ between Node and browsers. */
export interface SocketPlatform {
  open(url: string): Socket;
  offerLocal?(end: LinkEndpoint): { readonly local: RpcHello['local']; take(): RpcLink | undefined };
}

/** @throws SynodError `URL_INVALID`. */
export function dialSocket(url: string, token: TokenSource, sockets: SocketPlatform): Dialer {
  if (!/^wss?:\/\/[^#]+$/.test(url) || !URL.canParse(url))
    throw new SynodError('URL_INVALID', 'Invalid address of a server; write ws://host:port or wss://host:port.');
  return async (dialling) => {
    const secret = typeof token === 'function' ? await token() : token;
    dialling.signal.throwIfAborted();
    return handshake(url, sockets, { ...dialling, hello: { ...dialling.hello, ...(secret && { token: secret }) } });
  };
}

const handshake = (url: string, sockets: SocketPlatform, { hello, end, connectMs, signal, lost }: DialContext) =>
  new Promise<RpcSession>((resolve, reject) => {
    const { origin } = new URL(url);
    const socket = sockets.open(url);
    const offer = sockets.offerLocal?.(end);
    let session: RpcSession | undefined;
    const reset = () => socket.terminate();
    const fail = (error: SynodError) => {
      reject(error);
      reset();
    };
    const timer = systemClock.setTimer(
      () => fail(serverUnreachableError(origin, `no answer in ${connectMs} ms`)),
      connectMs,
    );
    signal.addEventListener('abort', reset);
    const finish = () => {
      timer.cancel();
      signal.removeEventListener('abort', reset);
      return offer?.take();
    };
    const link: SocketLink = new SocketLink(socket, end.marshaller, TO_CLIENT_SCHEMAS, {
      open: () => link.send({ ...hello, ...(offer && { local: offer.local }) }),
      reading: () => end.reading?.(),
      frame(frame) {
        if (frame.type === 'Refused') return fail(new SynodError(frame.code, frame.message));
        if (session && frame.type !== 'Welcome') return end.receive(frame as TracedMessage, link);
        if (session || frame.type !== 'Welcome') return fail(malformedFrameError('is out of turn'));
        session = { link: finish() ?? link, welcome: frame, reset, close: () => link.close() };
        resolve(session);
      },
      fault: fail,
      closed(cause = 'the connection was closed') {
        finish()?.close();
        if (!session) return reject(serverUnreachableError(origin, cause));
        lost();
        session.link.drain?.();
        session.link.close();
      },
    });
  });
