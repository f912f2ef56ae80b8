import type { ServerOptions } from 'node:https';
import type { Thread } from '../links/thread.ts';
import type { PortableServeOptions } from './server.ts';

export interface ListenOptions {
  /** Accepts calls over WebSockets at this port; 0 for any free one. */
  readonly port?: number;
  /** Default 127.0.0.1. */
  readonly host?: string;
  /**
   * The token that clients must present; at least 16 characters. Default: a random one, `server.token`.
   * `false`: none, on loopback only.
   */
  readonly token?: string | false | undefined;
  /** In place of `token`: the name of the caller that each token stands for. A function may ask a database. */
  readonly tokens?:
    | Readonly<Record<string, string>>
    | ((token: string) => string | undefined | Promise<string | undefined>);
  /** The web pages that may connect: `https://shop.example`. Default: none. */
  readonly allowedOrigins?: readonly string[];
  /** Key and certificate, as for `node:https`. */
  readonly tls?: ServerOptions;
  /** Default 1,024. */
  readonly maxConnections?: number;
}

/** The options of `serve`. */
export interface ServeOptions extends PortableServeOptions, ListenOptions {
  /** Accepts calls from the thread at the other end; usually `parentPort`. */
  readonly thread?: Thread | null;
}
