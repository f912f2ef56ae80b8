import type { SynodError } from '@synod/protocol';
import type { Hello } from './codec.ts';
import type { Socket } from './socket.ts';

/** The callbacks from a socket provider to its transport. */
export interface SocketProviderEvents {
  note(text: string, code: string): void;
  /** A connection from `address` was refused. */
  refused(error: Pick<SynodError, 'code' | 'message'>, address: string | undefined): void;
}

/** Opens and accepts the sockets of a transport. */
export interface SocketProvider {
  dial(node: string, url: string): Socket;
  /** Authenticates an incoming peer. Resolves with an error if it may not use the name in its hello. */
  refusalOf?(socket: Socket, hello: Hello): Promise<SynodError | undefined> | undefined;
  /** Starts accepting connections. */
  start?(node: string, accept: (socket: Socket) => void, events: SocketProviderEvents): Promise<void>;
  /** Stops accepting connections. */
  close?(): void;
  /** Releases all resources. */
  destroy?(): Promise<void>;
}
