import { isSynodError, SynodError } from '@synod/protocol';
import { decodeFrame, type Frame } from './codec.ts';
import { textFrameError } from './endings.ts';

/** Decodes what a socket has received. Returns the frame, or the error that ends the connection. */
export function readFrame(bytes: Uint8Array | undefined, maxBytes: number, isFirst: boolean): Frame | SynodError {
  try {
    return bytes ? decodeFrame(bytes, maxBytes) : textFrameError();
  } catch (error) {
    if (!isSynodError(error)) throw error;
    // A version mismatch in the first frame means that the peer runs another release.
    return error.code === 'FRAME_VERSION' && isFirst ? new SynodError('HANDSHAKE_VERSION', error.message) : error;
  }
}
