import type { internalsOf } from '@synod/runtime/internal/hosting';
import type { Endpoint } from './endpoint.ts';
import type { Settings } from './input.ts';
import type { Journal } from './journal.ts';
import type { Scheduler } from './scheduler.ts';
import type { Store } from './store.ts';

/** The services that all modules of a host share. */
export interface HostContext {
  readonly node: string;
  readonly runtime: ReturnType<typeof internalsOf>['host'];
  readonly scheduler: Scheduler;
  readonly journal: Journal;
  readonly store: Store;
  readonly endpoint: Endpoint;
  /** Replaced when an app with `reuse` reloads its code. */
  settings: Settings;
}
