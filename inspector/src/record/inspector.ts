import { assert } from '@synod/protocol';
import { asInspectionEvent } from '@synod/protocol/internal/observer';
import { traceHeader } from '@synod/protocol/internal/trace';
import { checkOptions, describeError, isXState6, xstate6Error } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { AnyActorRef, EventObject, InspectionEvent } from 'xstate';
import { openSocket } from '#socket';
import { tryParseJson } from '../json.ts';
import { ACCEPTS_EVENTS_FIELD } from '../model/system/facts.ts';
import { type Publisher, publish } from '../publisher/connection.ts';
import { ATTACH, attachByDefault, claimSystem, type DefaultInspector } from './all-actors.ts';
import { readEventFrame, valueRequestFrame } from './back-channel.ts';
import { decodeValue } from './decode-value.ts';
import { DELTAS_FIELD } from './deltas.ts';
import { AppObserver } from './observer.ts';
import { assertAppOptions, type RecordingOptions } from './options.ts';

export type { RecordingOptions, ValueLimits } from './options.ts';

/** The options of `createSynodInspector`. */
export interface SynodInspectorOptions extends RecordingOptions {
  /**
   * The inspector's `appUrl`, which may include the token. The Vite plugin supplies it.
   * Without it, nothing is recorded.
   */
  readonly url?: string;
  /** The inspector's `appToken`, if it is not in the URL. */
  readonly token?: string;
  /**
   * The app's name in the inspector: letters, digits, dots, dashes and underscores. Further tabs or processes with
   * this name get a number. Default: `app`, or `app-worker` in a Web Worker.
   */
  readonly name?: string;
  /**
   * Whether users of the inspector may send events to the app's actors. Default: true with the Vite plugin, else false.
   */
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

/** With `acceptEvents`, the page may be the only user of an actor. So this many root actors are kept alive. */
const KEPT_ACTORS = 10;

interface Connection {
  /** The running root actors that took a step most recently, the latest last. */
  readonly recent: Set<object>;
  readonly observer: AppObserver;
  readonly publisher: Publisher;
  users: number;
}

/** The open connections. Calls with the same URL and name share one, because a hot update reruns the calling module. */
const connections = new Map<string, Connection>();
const warned = new Set<string>();

const pageHost = (): string | undefined => (globalThis as { location?: { host: string } }).location?.host;
const isReactNative = (): boolean => Object(Reflect.get(globalThis, 'navigator')).product === 'ReactNative';
const isWorker = (): boolean => 'WorkerGlobalScope' in globalThis;

const INACTIVE: SynodInspector & DefaultInspector = { next: () => {}, release: () => {}, stop: async () => {} };

/** A worker has its own name, so that it never takes the place of a tab. */
const nameInScope = (app = 'app'): string => (isWorker() ? `${app}-worker` : app);

const PURE_ACTOR =
  "createSynodInspector cannot record this actor of Synod's runtime. Use publishTrace, which shows its whole system.";

const OPTIONS = 'name url token acceptEvents filter guards limits redact serialize untrack';

/**
 * Shows a plain XState v5 app in Synod's inspector: `createActor(machine, { inspect: createSynodInspector() })`.
 *
 * It never blocks the app or throws into it. With an invalid option, it warns once and records nothing. Without an
 * inspector, it warns once, retries periodically and buffers only the first 2,000 records.
 * If the inspector is too slow, it skips records and reports how many.
 */
export function createSynodInspector(options: SynodInspectorOptions = {}): SynodInspector {
  const { next, stop } = openInspector(options);
  return {
    next: (event) => {
      try {
        claimSystem(event);
      } catch {
        // `next` reports a malformed event.
      }
      next(event);
    },
    stop,
  };
}

// The Vite plugin's `inspectAll` must share this module's state, and a pre-bundled module offers only its public
// exports.
Reflect.set(createSynodInspector, Symbol.for(ATTACH), (options: SynodInspectorOptions) => {
  let inspector: DefaultInspector | undefined;
  const open = () => (inspector ??= openInspector({ ...options, name: nameInScope(options.name) }));
  return (actor: AnyActorRef) => attachByDefault(actor, open);
});

function openInspector(options: SynodInspectorOptions): SynodInspector & DefaultInspector {
  try {
    return joinConnection(options);
  } catch (error) {
    const text = `createSynodInspector records nothing: ${describeError(error)}`;
    warnOnce(text, { code: 'INSPECTION_FAILED', text });
    return INACTIVE;
  }
}

/** React Native's `URL` finds no parts in a `ws:` address, and some releases change its path or query. */
function targetOf(url: string, token: string | undefined): string {
  const [, address, query = ''] = /^\s*([a-z][\w+.-]*:[^?#]*)\??([^#]*)/i.exec(url) ?? [];
  assert(address, 'the url must begin with ws:// or wss://');
  const fields = query.split('&').filter((field) => field && (token === undefined || !field.startsWith('token=')));
  if (token !== undefined) fields.push(`token=${encodeURIComponent(token)}`);
  return fields.length > 0 ? `${address}?${fields.join('&')}` : address;
}

function joinConnection(options: SynodInspectorOptions): SynodInspector & DefaultInspector {
  checkOptions('createSynodInspector', options, OPTIONS, { within: { limits: 'characters depth items values' } });
  const { url, token, name = nameInScope(), acceptEvents = false } = options;
  assertAppOptions(options);
  if (url === undefined) {
    // Server-side rendering runs the same code without the plugin.
    const text = 'createSynodInspector has no url. Pass one, or add the plugin of @synod/inspector/vite.';
    if (pageHost() || isReactNative()) warnOnce('', { code: 'INSPECTOR_UNREACHABLE', text });
    return INACTIVE;
  }
  const target = targetOf(url, token);
  const key = `${target} ${name} ${acceptEvents}`;
  const connection = connections.get(key) ?? connect(target, name, acceptEvents);
  connections.set(key, connection);
  connection.users++;
  let stopped: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    if (--connection.users > 0) return;
    connections.delete(key);
    // The stops of actors are recorded after the current turn.
    await Promise.resolve();
    await connection.publisher.stop();
  };
  return {
    next: (event) => {
      if (stopped) return;
      connection.observer.next(asInspectionEvent(event), options);
      try {
        if ('isPureActor' in event.actorRef)
          return warnOnce(PURE_ACTOR, { code: 'INSPECTION_FAILED', text: PURE_ACTOR });
        if (!warned.has('MACHINE_V6') && isXState6(Object(event?.actorRef).logic)) {
          const { code, message } = xstate6Error('An inspected actor');
          warnOnce(code, { code, text: message });
        }
        if (acceptEvents) keepRecent(connection.recent, event);
      } catch {
        // The observer has reported the malformed event.
      }
    },
    release: (system, reason) => connection.observer.release(system, reason),
    stop: () => (stopped ??= close()),
  };
}

function keepRecent(recent: Set<object>, event: InspectionEvent): void {
  if (event.type !== '@xstate.snapshot' || event.actorRef.sessionId !== event.rootId) return;
  recent.delete(event.actorRef);
  if (event.snapshot.status === 'active') recent.add(event.actorRef);
  if (recent.size > KEPT_ACTORS) recent.delete(recent.values().next().value as object);
}

function connect(href: string, node: string, acceptEvents: boolean): Connection {
  const [, host = 'its url', pathname = ''] = /\/\/(?:[^/?]*@)?([^/?]*)(.*)/.exec(href) ?? [];
  const observer = new AppObserver(node);
  const about = {
    node,
    from: 'createSynodInspector',
    run: observer.run,
    host: pageHost(),
    ...(isWorker() && { worker: true }),
  };
  const advice = pathname.startsWith('/__synod/')
    ? 'If Vite refused this origin, host or proxy, its terminal says why. Otherwise, check that Vite listens at that address.'
    : 'Check that it runs, and that the URL is the one it prints.';
  const publisher = publish({
    connect: () => openSocket(href),
    header: traceHeader({ ...about, [ACCEPTS_EVENTS_FIELD]: acceptEvents, [DELTAS_FIELD]: true }),
    trace$: observer,
    early: EARLY_RECORDS,
    encode: JSON.stringify,
    failed: (reason) => {
      const text = `Cannot connect to Synod's inspector at ${host}; still trying. ${reason || advice}`;
      warnOnce(href, { code: 'INSPECTOR_UNREACHABLE', text });
    },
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
  return { observer, publisher, recent: new Set(), users: 0 };
}

function warnOnce(subject: string, { code, text }: { code: string; text: string }): void {
  // biome-ignore lint/suspicious/noConsole: without a connection, only the console can tell the developer
  if (!warned.has(subject)) console.warn(`${code}: ${text}`);
  warned.add(subject);
}
