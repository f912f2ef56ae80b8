import { SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { Implementation, Interface, Procedures } from '../interface.ts';
import { SERVE_OPTIONS } from '../option-names.ts';
import { CalleeTable } from './exporter.ts';
import { listen } from './listen.ts';
import type { ServeOptions } from './options.ts';
import { openServer, type Server } from './server.ts';
import { serveThread } from './thread.ts';

const OPTIONS = `${SERVE_OPTIONS} thread port host token tokens tls allowedOrigins maxConnections` as const;

/**
 * Serves an interface to clients in this thread. The options `port`, `thread` and `system` admit other clients.
 * @throws SynodError `PROCEDURE_MISSING`, `OPTION_INVALID`, `OPTION_MISPLACED`, `TOKEN_INVALID`, `ORIGIN_INVALID`,
 * `PORT_IN_USE`, `NAME_TAKEN` and the like.
 */
export function serve<P extends Procedures>(
  declared: Interface<P>,
  implementation: NoInfer<Implementation<P>>,
  options: ServeOptions & { readonly port: number },
): Promise<Server & { readonly url: string }>;
export function serve<P extends Procedures>(
  declared: Interface<P>,
  implementation: NoInfer<Implementation<P>>,
  options?: ServeOptions,
): Promise<Server>;
export async function serve(declared: Interface, implementation: object, options: ServeOptions = {}): Promise<Server> {
  checkNodeOptions('serve', options, OPTIONS);
  const { system, port, token, tokens, tls } = options;
  if (system && port === undefined && (token || tokens || tls)) {
    const text =
      'The options token, tokens and tls protect only a port, and this server has none; restrict its callers with the option rules of createSystem.';
    throw new SynodError('OPTION_MISPLACED', text);
  }
  const exporter = new CalleeTable(declared, implementation, options);
  if (options.thread) serveThread(exporter, options.thread);
  return openServer(exporter, system, port === undefined ? undefined : () => listen(exporter, options));
}
