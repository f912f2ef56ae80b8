import { checkOptions } from '@synod/statechart/internal';
import { checkWholeNumber, type InvalidOption, readRetryPolicies } from '@synod/statechart/internal/host';
import type { EntitiesOptions, PromisePolicy } from '../api/types.ts';
import { entityInvalidError } from '../shared/errors.ts';

const invalid: InvalidOption = (path, advice) => entityInvalidError(`option ${path}`, advice);

function checkLimits(path: string, policy: PromisePolicy): void {
  checkOptions(path, policy, 'attempts backoffMs retryIf retryAfterMs timeoutMs concurrency rate');
  checkWholeNumber(`${path}.concurrency`, policy.concurrency ?? 1, 1, invalid);
  const { rate } = policy;
  if (rate === undefined) return;
  if (typeof rate !== 'object' || !rate)
    throw invalid(`${path}.rate`, 'use an object such as { calls: 10, perMs: 1000 }');
  checkOptions(`${path}.rate`, rate, 'calls perMs');
  for (const field of ['calls', 'perMs'] as const) checkWholeNumber(`${path}.rate.${field}`, rate[field], 1, invalid);
}

/** Checks the option `actors`. @throws SynodError `ENTITY_INVALID`. */
export const readPromisePolicies = ({ machine, actors }: EntitiesOptions): ReadonlyMap<unknown, PromisePolicy> =>
  readRetryPolicies(machine, actors, invalid, checkLimits);
