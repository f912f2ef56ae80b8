import { isName } from '@synod/protocol/internal/define';
import { type RelayPayload, readRelayPayload, unpackValue } from '@synod/runtime/internal/wire';

/** The receiver name for a broadcast. No node's name begins with "_". */
export const BROADCAST_RECEIVER = '_all';

/** Dots separate the tokens of a subject, and no name has a "~". */
const tokenOf = (name: string): string => name.replaceAll('.', '~');

/** `synod.CLUSTER.SENDER.RECEIVER`. The server's permissions can tie the sender to a user. */
export const nodeSubject = (cluster: string, from: string, to: string): string =>
  ['synod', cluster, from, to].map(tokenOf).join('.');

/** The node that a subject names as the sender; undefined if that is no name. */
export function senderOfSubject(subject: string): string | undefined {
  const name = subject.split('.')[2]?.replaceAll('~', '.');
  return name !== undefined && isName(name) ? name : undefined;
}

/** @throws SynodError `FRAME_MALFORMED`. */
export const decodeNatsPayload = (bytes: Uint8Array): RelayPayload => readRelayPayload(unpackValue(bytes), 'NATS');
