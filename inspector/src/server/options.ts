import type { FaultEvent } from '@synod/protocol';
import type { Faults } from '../pure/world/controls.ts';
import type { TourHead } from '../pure/world/tours.ts';
import type { World } from '../pure/world/world.ts';
import type { Permission } from './access.ts';
import type { Controls } from './controls.ts';
import type { Lab } from './lab.ts';
import type { Deliver } from './receivers/deliver.ts';
import type { Recording } from './recording.ts';

export interface InspectorOptions {
  /** Default 127.0.0.1: reachable from this machine only. */
  readonly host?: string;
  /** Default 0: chosen by the system. */
  readonly port?: number;
  /** What a page may do to nodes that was opened with `newUrl({ faults: true })`. Default: nothing but send events to apps that accept them. */
  readonly controls?: Controls;
  /**
   * Records kept for pages that open later or are loaded anew: at least so many, but no more than 32 million characters of them. Default 50,000.
   */
  readonly maxRecords?: number;
  /** What publishers prove themselves with. Default: drawn anew; give one to let them come back to an inspector that is started again. */
  readonly publisherToken?: string;
  /** What apps prove themselves with. Default: drawn anew; give one to let their addresses stay as they are. */
  readonly appToken?: string;
  /** What receivers of `@xstate/inspect` prove themselves with. Default: drawn anew. */
  readonly receiverToken?: string;
  /**
   * Delivers an event that a person sends to an actor, on the page or at a receiver of `@xstate/inspect`. Default: only apps that say
   * `acceptEvents` get any.
   * Throws, or rejects with, a coded error when it cannot.
   */
  readonly deliver?: Deliver;
  /**
   * Whether systems tell of themselves also while nobody looks on: pages that open later are then told what was before, and `world` is the
   * present. Default false: a system that nobody watches makes no records.
   */
  readonly background?: boolean;
  /** Shows a run that is over, and nothing live: no process may publish. */
  readonly recording?: Recording;
  /** Lets a person go on from the recording, which is the lab's first run. */
  readonly lab?: Lab;
  /** Guided tours that the page offers on its start page. Default: none. */
  readonly tours?: readonly Tour[];
  /** Where the built page is. Default: the one of this package. */
  readonly pageDirectory?: string;
}

/** Collects the traces of processes and serves the page that shows them. */
export interface InspectorServer {
  readonly host: string;
  readonly port: number;
  /** Where a process publishes, with `publisherToken`. */
  readonly publishUrl: string;
  /** What `publishTrace` needs; hand it to processes by their environment, never on a command line. */
  readonly publisherToken: string;
  /** Where a plain XState app publishes by `createSynodInspector`: an address with a token that only lets one publish. */
  readonly appUrl: string;
  /** Where an app publishes by `createWebSocketInspector` of `@statelyai/inspect`. `&name=…` behind it names the app in the page. */
  readonly statelyUrl: string;
  /**
   * What `createWebSocketReceiver` of `@xstate/inspect` takes as its `server`, with a token. It shows all that the page shows, and lets one send
   * events to those actors that take them.
   */
  readonly receiverServer: string;
  /** All nodes as they were told of last; empty while a recording is shown. */
  readonly world: World;
  /**
   * An address of the page with a token that opens it once: to look on or, with `faults`, to send events to actors and to act on the nodes as
   * `controls` allow, which is for those alone who may break what runs. The browser keeps the permission until the inspector stops.
   */
  newUrl(permission?: Partial<Permission>): string;
  /** Shows what is done to the nodes, from now on: who is paused, who cannot reach whom, what lies on links and clocks. */
  showFaults(faults: Partial<Faults>): void;
  /** Adds a remark to the trace of some nodes as the page gets it, such as what was done to them. */
  note(nodes: readonly string[], text: string, code?: string): void;
  /** Adds to the trace of some nodes, as the page gets it, that a fault begins or is over; `faultBegins` and `faultEnds` make what is told. */
  fault(nodes: readonly string[], event: FaultEvent): void;
  /** Closes all connections. Idempotent. */
  stop(): Promise<void>;
}

/** A guided tour: its steps, and the run that they are about. */
export interface Tour extends TourHead {
  /** Prepares a run for one page. */
  open(): Promise<Stage>;
}

/** What a tour shows: a recording, or something live that publishes to an inspector of its own. */
export interface Stage extends Pick<InspectorOptions, 'controls' | 'recording' | 'lab'> {
  start?(inspector: InspectorServer): Promise<void>;
  /** Called when the page has left, also if `start` failed or was never called. */
  stop?(): Promise<void>;
}
