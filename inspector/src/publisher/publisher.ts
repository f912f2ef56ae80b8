import { traceHeader } from '@synod/protocol/internal/trace';
import { checkOptions } from '@synod/statechart/internal';
import { WebSocket } from 'ws';
import { ON_DEMAND_FIELD } from '../record/back-channel.ts';
import { type Publisher, publish, type TraceSource } from './connection.ts';
import { EntityPublisher } from './entities.ts';
import type { PublisherSocket } from './stream.ts';

export type { Publisher } from './connection.ts';

/** The options of `publishTrace`. */
export interface PublishOptions {
  /** The inspector's `publishUrl`. */
  readonly url: string;
  /** The inspector's `publisherToken`. */
  readonly token: string;
  /** The name of the publishing node. */
  readonly node: string;
  /** Metadata for the page, such as the process id and cluster. */
  readonly about?: Readonly<Record<string, unknown>>;
  readonly trace$: TraceSource;
  /**
   * Whether pages may read the system's stored entities. If false, all entities are traced like other actors.
   * Default: true.
   * With `history`, pages may also read their histories. With `actions`, pages that may act can resume them.
   */
  readonly entities?: boolean | { readonly history?: boolean | undefined; readonly actions?: boolean | undefined };
}

const OPTIONS = 'url token node about trace$ entities';

/**
 * Publishes a trace to an inspector. It subscribes only while someone is watching, so an unwatched system creates no
 * records. A slow inspector never blocks the system: records are skipped, and a note says how many.
 */
export function publishTrace(options: PublishOptions): Publisher {
  checkOptions('publishTrace', options, OPTIONS, { within: { entities: 'history actions' } });
  const { url, token, node, about = {}, trace$, entities = true } = options;
  const headers = { authorization: `Bearer ${token}` };
  const source = new EntityPublisher(trace$, entities);
  return publish({
    connect: () => new WebSocket(url, { headers, perMessageDeflate: false }) as unknown as PublisherSocket,
    header: traceHeader({ ...about, node, [ON_DEMAND_FIELD]: true }),
    trace$: source,
    heard: (text, reply) => void source.answer(text, reply),
    waits: true,
  });
}
