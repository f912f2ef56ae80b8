// Released names of `synod/ntp` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  ServerAddress,
  /** @deprecated Internal. */
  ServerAddress as Place,
} from './options.ts';
export {
  /** @deprecated Internal. */
  decodePacket,
  /** @deprecated Internal. */
  encodePacket,
  /** @deprecated Internal. */
  type Packet,
} from './packet.ts';
export type {
  /** @deprecated Internal. */
  ServerStatus,
} from './status.ts';
export {
  /** @deprecated Internal. */
  fromTimestamp,
  /** @deprecated Internal. */
  toTimestamp,
} from './timestamp.ts';
