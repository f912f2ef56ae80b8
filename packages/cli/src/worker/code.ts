import { fingerprintOf, type SpecificationReference } from '@synod/simulator/internal';
import { VERSION } from '@synod/terminal/version';
import type { JobRequirements, ProtocolFingerprint } from './tasks.ts';

/** The module that runs tasks. */
export const THREAD_MODULE = new URL('./thread.js', import.meta.url);

/** A protocol's name and its local module. */
export interface LocalProtocol {
  readonly name: string;
  readonly reference: SpecificationReference;
}

/**
 * The fingerprint of simulator and checker.
 * It leaves out their libraries, whose patch versions differ between installations.
 */
export const toolsFingerprint = (): string =>
  fingerprintOf({ module: THREAD_MODULE.href }, (specifier) => /^(\.|@?synod(\/|$))/.test(specifier));

export const protocolFingerprintOf = ({ name, reference }: LocalProtocol): ProtocolFingerprint => ({
  name,
  code: fingerprintOf(reference),
});

export const jobRequirementsOf = (protocols: ProtocolFingerprint[]): JobRequirements => ({
  version: VERSION,
  code: toolsFingerprint(),
  protocols,
});

/** Finds the worker's protocol that has this name and fingerprint. */
export const findLocalProtocol = (
  own: readonly LocalProtocol[],
  wanted: ProtocolFingerprint,
): LocalProtocol | undefined =>
  own.find((each) => each.name === wanted.name && protocolFingerprintOf(each).code === wanted.code);

/** Why a worker with these protocols cannot take a job; undefined if it can. */
export function jobRefusalReason(
  own: readonly LocalProtocol[],
  { version, code, protocols }: JobRequirements,
): string | undefined {
  if (version !== VERSION) return `It runs Synod ${VERSION}, but the job needs ${version}; install the same version.`;
  if (code !== toolsFingerprint())
    return `It runs another build of Synod ${VERSION}; install the same build, and restart it.`;
  const missing = protocols.find((wanted) => !findLocalProtocol(own, wanted))?.name;
  if (missing === undefined) return undefined;
  return own.some(({ name }) => name === missing)
    ? `It has other code for ${missing}; give it the same files and libraries, and restart it.`
    : `It was not given the protocol ${missing}; add its name or module to the arguments of synod worker.`;
}
