import type { FaultEvent } from '@synod/protocol/internal/trace';
import type { FaultState } from '../model/system/controls.ts';
import type { SystemState } from '../model/system/state.ts';
import type { TourInfo } from '../model/system/tours.ts';
import type { Verdicts } from '../model/system/verdicts.ts';
import type { Permission } from './access.ts';
import type { Controls } from './controls.ts';
import type { Lab } from './lab.ts';
import type { Play } from './play.ts';
import type { DeliverEvent } from './receivers/deliver.ts';
import type { Recording } from './recording.ts';

/** The options of `startInspector`. */
export interface InspectorOptions {
  /** Default 127.0.0.1: reachable from this machine only. */
  readonly host?: string;
  /** Default 0: chosen by the system. */
  readonly port?: number;
  /**
   * The actions available to pages opened with `newUrl({ faults: true })`.
   * By default, they can only send events to apps that accept them.
   */
  readonly controls?: Controls;
  /** The number of records kept for pages that open later or reload, up to 32 million characters. Default: 50,000. */
  readonly maxRecords?: number;
  /** The token for publishers. Default: random. Set it so that they can reconnect after the inspector restarts. */
  readonly publisherToken?: string;
  /** The token for apps. Default: random. Set it to keep their URLs stable. */
  readonly appToken?: string;
  /** The token for `@xstate/inspect` receivers. Default: random. */
  readonly receiverToken?: string;
  /**
   * Delivers an event that the user sends from the page or an `@xstate/inspect` receiver.
   * Throws or rejects with a coded error on failure. By default, only apps with `acceptEvents` receive events.
   */
  readonly deliver?: DeliverEvent;
  /**
   * Whether systems publish even while nobody is watching. Pages that open later then see the history, and `world`
   * stays current. Default: false, so an unwatched system creates no records.
   */
  readonly background?: boolean;
  /** Shows a recording instead of a live system. Publishers are rejected. */
  readonly recording?: Recording;
  /** Lets the user continue the recording, which is the lab's first run. */
  readonly lab?: Lab;
  /** Shows a cluster that runs in this process, and lets the user set its speed and make requests. */
  readonly play?: Play;
  /** Guided tours that the page offers on its start page. Default: none. */
  readonly tours?: readonly Tour[];
  /** The directory of the built page. Default: the one in this package. */
  readonly pageDirectory?: string;
}

/** Collects the traces of processes and serves the page that shows them. */
export interface InspectorServer {
  readonly host: string;
  readonly port: number;
  /** The URL to which processes publish, using `publisherToken`. */
  readonly publishUrl: string;
  /** The token for `publishTrace`. Pass it to processes in their environment, never on the command line. */
  readonly publisherToken: string;
  /** The URL for `createSynodInspector`. Its token permits only publishing. */
  readonly appUrl: string;
  /** The URL for `createWebSocketInspector` of `@statelyai/inspect`. Append `&name=…` to name the app. */
  readonly statelyUrl: string;
  /**
   * The `server` option for `createWebSocketReceiver` of `@xstate/inspect`. Its token permits seeing all actors and
   * sending events to those that accept them.
   */
  readonly receiverServer: string;
  /** The last reported state of all nodes. Empty for a recording. */
  readonly world: SystemState;
  /**
   * Returns a page URL with a single-use token. The page is read-only unless `faults` is set, which permits sending
   * events and using `controls`; share such a URL only with users who may disrupt the system. The browser keeps the
   * permission until the inspector stops.
   */
  newUrl(permission?: Partial<Permission>): string;
  /** Sets the faults that the page shows as active: paused nodes, partitions, link faults and clock skew. */
  showFaults(faults: Partial<FaultState>): void;
  /** Sets the verdicts that the page shows for the live run. */
  showVerdicts(verdicts: Verdicts): void;
  /** Adds a note to the displayed trace of these nodes. */
  note(nodes: readonly string[], text: string, code?: string): void;
  /** Adds the start or end of a fault to the displayed trace of these nodes. */
  fault(nodes: readonly string[], event: FaultEvent): void;
  /** Closes all connections. Idempotent. */
  stop(): Promise<void>;
}

/** A guided tour: its steps, and the run that they are about. */
export interface Tour extends TourInfo {
  /** Prepares a run for one page. */
  open(): Promise<TourStage>;
}

/** The run that a tour shows: a recording, or a live system that publishes to its own inspector. */
export interface TourStage extends Pick<InspectorOptions, 'controls' | 'recording' | 'lab'> {
  start?(inspector: InspectorServer): Promise<void>;
  /** Called when the page has left, also if `start` failed or was never called. */
  stop?(): Promise<void>;
}
