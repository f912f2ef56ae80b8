/** WebSocket close codes, 4000 to 4999, by the code of the error. The reason of the close frame is the error's code. */
const CLOSE_CODES: Readonly<Record<string, number>> = {
  NODE_STOPPED: 4000,
  HANDSHAKE_CLUSTER: 4001,
  HANDSHAKE_VERSION: 4002,
  HANDSHAKE_OWN_NODE: 4003,
  HANDSHAKE_NODE: 4004,
  HANDSHAKE_DUPLICATE: 4005,
  HANDSHAKE_TIMEOUT: 4006,
  HANDSHAKE_EXPECTED: 4007,
  HANDSHAKE_REPEATED: 4008,
  HANDSHAKE_BUSY: 4009,
  CONNECTION_IDLE: 4010,
  HANDSHAKE_TOKEN: 4011,
  HANDSHAKE_NAME: 4012,
  CONNECTION_RENEWED: 4013,
  PEER_TOO_FAST: 4014,
  PEER_TOO_SLOW: 4015,
  PEER_DISCONNECTED: 4016,
  TOKEN_IN_USE: 4017,
  NODE_COPY_REFUSED: 4018,
  FRAME_MALFORMED: 4020,
  FRAME_VERSION: 4021,
  FRAME_UNKNOWN: 4022,
  FRAME_TOO_LARGE: 4023,
  FRAME_TEXT: 4024,
  FRAME_FORGED: 4025,
};

const CODES = new Map(Object.entries(CLOSE_CODES).map(([code, number]) => [number, code]));
// The codes that `ws` itself uses for oversized or invalid frames.
CODES.set(1009, 'FRAME_TOO_LARGE');
CODES.set(1002, 'FRAME_MALFORMED');
CODES.set(1007, 'FRAME_MALFORMED');

/** Returns the WebSocket close code for an error code. */
export const closeCode = (code: string): number => CLOSE_CODES[code] ?? 4099;

/** Returns the error code for a peer's close code. The close reason is ignored, because it is untrusted text. */
export const errorCodeOfClose = (number: number): string => CODES.get(number) ?? 'CONNECTION_LOST';
