import { joined } from '#platform';

// A browser shows nothing of a WebSocket message until all of it has arrived, so a slow link looks like a dead one. A
// page therefore asks for pieces in its URL. The node then sends a large frame as a text message with its length,
// followed by binary messages with its bytes.

/** A quarter of a second at 1 Mbit/s. */
export const PIECE_BYTES = 32 * 1024;

export const askForPieces = (url: string): string => `${url}${url.includes('?') ? '&' : '?'}pieces`;

export const asksForPieces = (url = ''): boolean => /[?&]pieces(=|&|$)/.test(url);

/** Joins the pieces of frames. */
export class PieceJoiner {
  #pieces: Uint8Array[] = [];
  #missing = 0;

  /** Takes a WebSocket message, and calls `frame` if it completes one. Unexpected text is passed on as undefined. */
  take(message: unknown, frame: (bytes: Uint8Array | undefined) => void): void {
    if (!(message instanceof ArrayBuffer)) {
      if (this.#missing > 0 || !/^[1-9]\d{0,8}$/.test(String(message))) return frame(undefined);
      this.#missing = Number(message);
      return;
    }
    const bytes = new Uint8Array(message);
    if (this.#missing <= 0) return frame(bytes);
    this.#pieces.push(bytes);
    this.#missing -= bytes.length;
    if (this.#missing <= 0) frame(joined(this.#pieces.splice(0)));
  }
}
