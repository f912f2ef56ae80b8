import type { StandardSchemaV1 } from '@standard-schema/spec';
import { SILENCE_MS } from '@synod/machines/internal/rpc';
import { assert, SynodError } from '@synod/protocol';
import { isPromise } from '@synod/statechart/internal';
import type { RpcHost } from '../hosted.ts';
import type { CallContext, Interface, Procedure } from '../interface.ts';

export const DEFAULT_SERVER_LIMITS = {
  /** The largest argument, result or item, as MessagePack. Default 4,000,000. */
  maxValueBytes: 4_000_000,
  /** Procedures and streams that run at a time; further calls fail with `SERVER_BUSY`. Default 10,000. */
  maxRunning: 10_000,
  /**
   * The maximum number of caller activities that the server remembers. The longest idle are evicted first. Default
   * 50,000.
   */
  maxActivities: 50_000,
  /** The maximum bytes of unacknowledged results and stream items. The oldest are evicted first. Default 256 MiB. */
  maxKeptBytes: 256 * 1024 * 1024,
  /** Either side abandons a call after this many milliseconds without a message about it. Default 30,000. */
  silenceMs: SILENCE_MS,
  /** How long `close` waits for procedures that run. Default 1,000. */
  drainMs: 1_000,
};

export type ServerLimits = typeof DEFAULT_SERVER_LIMITS;

export interface ExportedProcedure extends Procedure {
  readonly run: (input: unknown, call: CallContext) => unknown;
}

/** The state shared by all calls of a server. */
export interface ServiceState extends RpcHost {
  readonly procedures: ReadonlyMap<string, ExportedProcedure>;
  readonly limits: ServerLimits;
  readonly onError: (error: unknown, procedure: string) => void;
  readonly isClosing: boolean;
  /** The number of running procedures, including aborted ones that have not ended yet. */
  running: number;
}

/** @throws SynodError `PROCEDURE_MISSING`. */
export function exportedProcedures(
  { name, procedures }: Interface,
  implementation: object,
): ReadonlyMap<string, ExportedProcedure> {
  return new Map(
    Object.entries(procedures).map(([key, procedure]) => {
      const run: unknown = Reflect.get(implementation, key);
      if (typeof run === 'function') return [key, { ...procedure, run: run.bind(implementation) }];
      throw new SynodError('PROCEDURE_MISSING', `The implementation of ${name} lacks "${key}"; add this function.`);
    }),
  );
}

const NOTHING = { value: undefined };

/** Validates a value. Without a schema, no value is passed on. */
export function validateValue(schema: StandardSchemaV1 | undefined, value: unknown): StandardSchemaV1.Result<unknown> {
  const result = schema ? schema['~standard'].validate(value) : NOTHING;
  if (!isPromise(result)) return result;
  // A rejection that nobody handles would end the process.
  result.catch(() => {});
  assert(false, 'the schemas of a procedure are synchronous, and do not throw');
}
