import { isObject } from '@synod/protocol/internal/values';

/** The metadata (`about`) of an app's node. Old traces have none of it. */
export interface AppRun {
  /** The app's name. The node of its first tab has the same name; further tabs are `name-2` and so on. */
  readonly app: string;
  readonly tab: number;
  /** Set for a Web Worker. Workers with one name are numbered like tabs. */
  readonly worker?: true;
  /** An id that changes with each page load or process, but not with a hot update or a new connection. */
  readonly run: string;
  /** The host and port of the app's page. */
  readonly host?: string;
  /** The project's directory. */
  readonly root?: string;
  /** The dev server's path that opens `?file=FILE:LINE:COLUMN` in the user's editor. */
  readonly editor?: string;
}

/** The code of the note that an app's filter omits events that change the context. */
export const EVENTS_FILTERED = 'EVENTS_FILTERED';

/** Whether a record is the start of an app's actor. */
export const isAppStart = (record: unknown): boolean => isObject(record) && 'identity' in record;

/**
 * The functions of libraries such as Lodash that keep their own reference to `Math.random`,
 * whose draws are not recorded.
 */
export const RANDOM_NAME = /^(shuffle|sample|sampleSize)$/;
