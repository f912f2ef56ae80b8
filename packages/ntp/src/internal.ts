// For Synod's other packages. This entry is not published.

export { decodePacket, encodePacket, type Packet } from './packet.ts';
