import { assert, SynodError } from '@synod/protocol';
import { asInspectionEvent, describeError, isName, traceHeader } from '@synod/protocol/internal';
import * as v from 'valibot';
import type { EventObject, InspectionEvent } from 'xstate';
import { openSocket } from '#socket';
import { tryParseJson } from '../json.ts';
import { type Publisher, publish } from '../publisher/connection.ts';
import { ACCEPTS_EVENTS_FIELD } from '../pure/system/facts.ts';
import { readEventFrame, valueRequestFrame } from './back-channel.ts';
import { decodeValue } from './decode-value.ts';
import { DELTAS_FIELD } from './deltas.ts';
import { AppObserver } from './observer.ts';
import type { RecordingOptions } from './options.ts';

export type { RecordingOptions, ValueLimits } from './options.ts';

/** The options of `createSynodInspector`. */
export interface SynodInspectorOptions extends RecordingOptions {
  /** The inspector's `appUrl`, which may include the token. The Vite plugin supplies it. Without it, nothing is recorded. */
  readonly url?: string;
  /** The inspector's `appToken`, if it is not in the URL. */
  readonly token?: string;
  /**
   * The app's name in the inspector: letters, digits, dots, dashes and underscores. Further tabs or processes with
   * this name get a number. Default: `app`.
   */
  readonly name?: string;
  /** Whether users of the inspector may send events to the app's actors. Default: true with the Vite plugin, else false. */
  readonly acceptEvents?: boolean;
}

/** An observer to pass as `inspect` to any number of root actors. */
export interface SynodInspector {
  readonly next: (event: InspectionEvent) => void;
  /** Flushes pending records and disconnects. An app that simply exits need not call this. */
  stop(): Promise<void>;
}

/** Maximum number of records buffered until the first connection opens. */
const EARLY_RECORDS = 2_000;

interface Connection {
  readonly observer: AppObserver;
  readonly publisher: Publisher;
  users: number;
}

/** The open connections. Calls with the same URL and name share one, because a hot update runs the calling module again. */
const connections = new Map<string, Connection>();
const warned = new Set<string>();

const pageHost = (): string | undefined => (globalThis as { location?: { host: string } }).location?.host;

/**
 * Shows a plain XState v5 app in Synod's inspector: `createActor(machine, { inspect: createSynodInspector() })`.
 *
 * It never blocks the app or throws into it. Without an inspector, it warns once, retries periodically and buffers only
 * the first 2,000 records. If the inspector is too slow, it skips records and reports how many.
 */
export function createSynodInspector(options: SynodInspectorOptions = {}): SynodInspector {
  const { url, token, name = 'app', acceptEvents = false, limits = {} } = options;
  assert(isName(name), `"${name}" is not a valid app name; use letters, digits, ".", "-" and "_"`);
  for (const [limit, value = 1] of Object.entries(limits)) assert(value >= 1, `limits.${limit} must be at least 1`);
  if (url === undefined) {
    // Server-side rendering runs the same code without the plugin.
    if (pageHost())
      warnOnce('', 'createSynodInspector has no url. Pass one, or add the plugin of @synod/inspector/vite.');
    return { next: () => {}, stop: async () => {} };
  }
  const target = new URL(url);
  if (token !== undefined) target.searchParams.set('token', token);
  const key = `${target} ${name} ${acceptEvents}`;
  const connection = connections.get(key) ?? connect(target, name, acceptEvents);
  connections.set(key, connection);
  connection.users++;
  let stopped: Promise<void> | undefined;
  const release = async (): Promise<void> => {
    if (--connection.users > 0) return;
    connections.delete(key);
    // The stops of actors are recorded after the current turn.
    await Promise.resolve();
    await connection.publisher.stop();
  };
  return {
    next: (event) => {
      if (!stopped) connection.observer.next(asInspectionEvent(event), options);
    },
    stop: () => (stopped ??= release()),
  };
}

function connect({ href, host }: URL, node: string, acceptEvents: boolean): Connection {
  const observer = new AppObserver(node);
  const about = { node, from: 'createSynodInspector', run: observer.run, host: pageHost() };
  const publisher = publish({
    connect: () => openSocket(href),
    header: traceHeader({ ...about, [ACCEPTS_EVENTS_FIELD]: acceptEvents, [DELTAS_FIELD]: true }),
    trace$: observer,
    early: EARLY_RECORDS,
    encode: JSON.stringify,
    failed: (reason) =>
      warnOnce(
        href,
        `Cannot connect to Synod's inspector at ${host}; still trying. ${reason || 'Check that it runs, and that the URL is the one it prints.'}`,
      ),
    heard: (text, reply) => {
      const request = tryParseJson(text);
      if (v.is(valueRequestFrame, request))
        return reply(JSON.stringify({ ...request, value: observer.omitted(request.id) }));
      const frame = acceptEvents && readEventFrame(text);
      // The inspector may know this tab under another node name.
      if (frame)
        observer.deliver(frame.actor.replace(/@.*/, `@${node}`), () => decodeValue(frame.event) as EventObject);
    },
  });
  return { observer, publisher, users: 0 };
}

function warnOnce(url: string, text: string): void {
  // biome-ignore lint/suspicious/noConsole: without a connection, only the console can tell the developer
  if (!warned.has(url)) console.warn(describeError(new SynodError('INSPECTOR_UNREACHABLE', text)));
  warned.add(url);
}
