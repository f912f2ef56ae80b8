import { describeError, isPromise, SynodError } from '@synod/statechart/internal';
import type { NetworkView } from '../define/property.ts';
import type { ClusterConfiguration } from './cluster.ts';

const KINDS: readonly string[] = ['always', 'sometimes', 'eventually', 'step', 'leadsTo', 'deadlock'];

/**
 * Refuses properties that would never be evaluated.
 * @throws SynodError `PROPERTY_INVALID`.
 */
export function checkPropertyKinds({ properties }: ClusterConfiguration): void {
  for (const property of properties) {
    const { name, kind } = property;
    const refuse = (what: string) => {
      throw new SynodError('PROPERTY_INVALID', `Property "${name}" ${what}.`, { details: { property: name } });
    };
    if (!KINDS.includes(kind)) refuse(`has the unknown kind "${kind}"; use one of ${KINDS.join(', ')}`);
    if (kind === 'leadsTo' && typeof property.when !== 'function')
      refuse('has no function "when"; add the condition after which "holds" must become true');
    if (kind === 'leadsTo' && ('withinSteps' in property || 'withinMs' in property))
      refuse('has a deadline, which only the properties of a single machine support; remove it');
    if (kind === 'deadlock' && typeof property.holds !== 'function')
      refuse('has no function "holds"; add the condition under which a run may end, or () => false');
  }
}

const NETWORK_READ = new Error('this host does not show the network to properties');

const NO_NETWORK: NetworkView = {
  get inFlight(): never {
    throw NETWORK_READ;
  },
  connected() {
    throw NETWORK_READ;
  },
};

/** Like `evaluateProperty`, for a host that cannot show its network. Returns undefined if the property reads it. */
export function evaluateWithoutNetwork(
  property: string,
  holds: (network: NetworkView) => boolean,
): boolean | undefined {
  try {
    return evaluateProperty(property, () => holds(NO_NETWORK));
  } catch (error) {
    if ((error as Error).cause === NETWORK_READ) return undefined;
    throw error;
  }
}

/**
 * Evaluates a property.
 * @throws SynodError `PROPERTY_FAILED` if it throws, or returns a promise, which would count as true.
 */
export function evaluateProperty(property: string, holds: () => boolean): boolean {
  let result: unknown;
  try {
    result = holds();
  } catch (cause) {
    throw failed(property, `threw "${describeError(cause)}"`, cause);
  }
  if (isPromise(result)) throw failed(property, 'returned a promise');
  return Boolean(result);
}

const failed = (property: string, what: string, cause?: unknown): SynodError =>
  new SynodError('PROPERTY_FAILED', `Property "${property}" ${what}; it must return true or false for every state.`, {
    cause,
    details: { property },
  });
