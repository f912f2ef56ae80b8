import { traceHeader } from '@synod/protocol/internal/trace';
import { checkOptions } from '@synod/statechart/internal';
import { WebSocket } from 'ws';
import { ON_DEMAND_FIELD } from '../record/back-channel.ts';
import { withoutBackground } from './background.ts';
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
  /** Whether to publish the steps and messages of the membership, for the view *Members*. Default: only its changes. */
  readonly membership?: boolean;
}

const OPTIONS = 'url token node about trace$ entities membership';

const REFUSED = 'PUBLISHER_REFUSED';

/** The inspector's close codes for a trace that it refuses. */
const REFUSALS: ReadonlySet<number> = new Set([4400, 4409]);

/**
 * Publishes a trace to an inspector. It subscribes only while someone is watching, so an unwatched system creates no
 * records. A slow inspector never blocks the system: records are skipped, and a note says how many.
 * If the inspector refuses the publisher, it warns once on the console, and keeps trying.
 */
export function publishTrace(options: PublishOptions): Publisher {
  checkOptions('publishTrace', options, OPTIONS, { within: { entities: 'history actions' } });
  const { url, token, node, about = {}, trace$, entities = true, membership = false } = options;
  const headers = { authorization: `Bearer ${token}` };
  const source = new EntityPublisher(trace$, entities);
  let hasWarned = false;
  const refused = (why: string) => {
    // biome-ignore lint/suspicious/noConsole: without a connection, only the console can tell the developer
    if (!hasWarned) console.warn(`${REFUSED}: The inspector refuses the trace of ${node}; still trying. ${why}`);
    hasWarned = true;
  };
  const connect = () =>
    new WebSocket(url, { headers, perMessageDeflate: false })
      .on('unexpected-response', function (this: WebSocket, _, { statusCode }) {
        const wrong = statusCode === 401 ? 'token' : `url (status ${statusCode})`;
        refused(`Check the ${wrong}: use the line for actor systems that synod inspect prints.`);
        this.terminate();
      })
      .on('close', (code, reason) => REFUSALS.has(code) && refused(reason.toString()));
  return publish({
    connect: () => connect() as unknown as PublisherSocket,
    header: traceHeader({ ...about, node, [ON_DEMAND_FIELD]: true }),
    trace$: membership ? source : withoutBackground(source, trace$),
    heard: (text, reply) => void source.answer(text, reply),
    waits: true,
  });
}
