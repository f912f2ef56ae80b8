import { unpackText } from '@synod/runtime/internal';
import { Packr } from 'msgpackr';

const packr = new Packr({ useRecords: false, variableMapSize: true, moreTypes: true, copyBuffers: true });

/** The result shares its memory with other results, so copy it to keep it for long. */
export const pack = (value: unknown): Uint8Array => packr.pack(value);

export const unpack = (bytes: Uint8Array): unknown => unpackText(packr, bytes);
