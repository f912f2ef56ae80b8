import type { SynodError } from '@synod/protocol';

/** The callbacks of a socket. None is called after `closed`. */
export interface SocketEvents {
  /** A dialled socket is connected. */
  open(): void;
  /** A frame arrived. `bytes` is undefined for a text frame, which nodes never send. */
  frame(bytes: Uint8Array | undefined): void;
  /** Bytes arrived, which may be only a part of a frame. */
  reading?(): void;
  /** A pong arrived, with the text of its ping. */
  pong(text: string): void;
  /** The peer sent an invalid frame, or was refused. */
  fault(error: SynodError): void;
  /** The network failed. */
  failed(text: string): void;
  /** The socket has closed with the code `number`. `text` is the cause, if known. */
  closed(number: number, text?: string): void;
}

/** Carries frames between two nodes: a WebSocket of Node or of a browser, or two ends of a BroadcastChannel. */
export interface Socket {
  /** The number of bytes passed to `send` but not yet written to the network. */
  readonly bufferedAmount: number;
  /** Bytes received so far. */
  readonly bytesRead: number;
  /** The IP address of the other side, if known. */
  readonly address?: string | undefined;
  /** The origin of the page that opened the socket, if a browser did. */
  readonly origin?: string | undefined;
  /** Set if the other side presented a cluster key, or a certificate with this name. */
  readonly proof?: { readonly name?: string } | undefined;
  /** Milliseconds until the peer must authenticate again. Undefined if it presented no key or certificate. */
  provenForMs?(): number | undefined;
  listen(events: SocketEvents): void;
  /** Sends a frame. Calls `written` once it is flushed, if the socket supports that. */
  send(frame: Uint8Array, written?: () => void): void;
  /** Buffers the following frames until the end of the tick, so that several share one write. */
  gather?(): void;
  /** Sends a reply. Reports a fault if the peer keeps requesting replies without reading them. */
  answer?(frame: Uint8Array): void;
  /** Sends a native ping. If absent, the connection sends a `PingFrame` instead. */
  ping?(text: string): void;
  close(number: number, reason: string): void;
  /** Closes the socket without a closing handshake. */
  terminate(): void;
}
