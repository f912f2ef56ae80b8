import { isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import type { Observable } from 'rxjs';
import type { NamesAnswer, NamesCommand } from './names.ts';

/** A command that this node has applied to its copy of the names. */
export interface AppliedCommand {
  readonly command: NamesCommand;
  readonly answer: NamesAnswer;
}

/** The replicated names, as elections and locks use them. */
export interface NamesLog {
  /** Resolves once the command is applied. @throws SynodError if there was no answer in time. */
  execute(command: NamesCommand, options: { readonly timeoutMs: number }): Promise<NamesAnswer>;
  readonly applied$: Observable<AppliedCommand>;
}

/** What all parts of the coordination share. */
export interface Parts {
  readonly log: NamesLog;
  readonly clock: Clock;
  readonly node: string;
  /** The length of this node's leases, in milliseconds. */
  readonly leaseMs: number;
  /** How much faster another clock may run than this node's. */
  readonly clockDriftBound: number;
}

/** Time between two tries when there is no leader or no answer, in milliseconds. */
export const RETRY_MS = 100;

/** Takes an error of `execute`: without a leader or an answer, another try may succeed. @throws the error of a system that has stopped. */
export function unanswered(error: unknown): undefined {
  if (!isSynodError(error) || error.code === 'SYSTEM_STOPPED') throw error;
}
