import type { EntityBatch, EntityResult, SentBatch } from './requests.ts';

export const resultForAll = ({ requests }: SentBatch, result: EntityResult): EntityResult[] =>
  requests.map(() => result);

/** The results of a try that no owner has handled. */
export const notHandled = (batch: SentBatch, retry: string) => resultForAll(batch, { retry, definite: true });

export const needsRetry = (result: EntityResult): boolean => 'retry' in result;

/** The lowest version of the machine that may handle a batch, from a caller with `version`. */
export const versionNeededFor = ({ requests }: EntityBatch, version: number): number =>
  requests.reduce((needed, { operation }) => Math.max(needed, operation.version ?? 0), version);

export const awaitingVersion = (batch: EntityBatch, version: number) =>
  notHandled(batch, `it waits for an owner with version ${version} of the machine.`);
