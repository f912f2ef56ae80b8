import { xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { bytesToHex, bytesToUtf8, hexToBytes, utf8ToBytes } from '@noble/ciphers/utils.js';
import { hmac } from '@noble/hashes/hmac.js';
import { pbkdf2 } from '@noble/hashes/pbkdf2.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { assert, SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import * as v from 'valibot';

/** 256 bits as 64 lower-case hexadecimal digits. */
export type Key = string;

export const isKey = (value: unknown): value is Key => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

/** A kind of encrypted data. Its key usage number (§7.5.1) keeps data of one kind from passing for another. */
export interface EncryptedPart<T> {
  readonly usage: number;
  readonly schema: v.GenericSchema<T>;
}

const NONCE_BYTES = 24;

/** The iteration count that OWASP recommends for PBKDF2 with SHA-256. */
const ITERATIONS = 600_000;

const derive = (from: string, purpose: string): Uint8Array => hmac(sha256, utf8ToBytes(from), utf8ToBytes(purpose));

/** A key or a nonce from the entropy of an event. A value for one purpose reveals nothing about the others. */
export function drawKey(entropy: string, purpose: string): Key {
  assert(typeof entropy === 'string', 'the event has no entropy; spawn the protocol, not its machine');
  return bytesToHex(derive(entropy, purpose));
}

export const checksum = (value: unknown): string => bytesToHex(sha256(utf8ToBytes(canonical(value))));

/** The checksum that identifies a request in an error. It ignores the fields that a host has added. */
export function checksumOfRequest(request: object): string {
  const { from: _, at: __, entropy: ___, wall: ____, ...message } = request as Readonly<Record<string, unknown>>;
  return checksum(message);
}

/** Encrypts and authenticates. The nonce depends on the content too, so one event may seal several parts. */
export function seal<T>({ usage }: EncryptedPart<T>, key: Key, content: T, entropy: string): string {
  const text = JSON.stringify(content);
  const nonce = hexToBytes(drawKey(entropy, `confounder ${usage} ${text}`)).subarray(0, NONCE_BYTES);
  return bytesToHex(nonce) + bytesToHex(xchacha20poly1305(derive(key, `${usage}`), nonce).encrypt(utf8ToBytes(text)));
}

/** Decrypts. Returns null if the key is wrong, the data was changed, or the content is not of this kind. */
export function unseal<T>({ usage, schema }: EncryptedPart<T>, key: Key, sealed: string): T | null {
  try {
    const bytes = hexToBytes(sealed);
    const cipher = xchacha20poly1305(derive(key, `${usage}`), bytes.subarray(0, NONCE_BYTES));
    return v.parse(schema, JSON.parse(bytesToUtf8(cipher.decrypt(bytes.subarray(NONCE_BYTES)))));
  } catch {
    return null;
  }
}

/**
 * The key of a password (RFC 3961, §3). `salt` is the name of the realm followed by that of the user.
 * It blocks for about a second on purpose, so no machine calls it.
 * @throws SynodError `SETTING_INVALID`.
 */
export function stringToKey(password: string, salt: string): Key {
  if (!(password && salt))
    throw new SynodError('SETTING_INVALID', 'The password or the salt is empty; pass both to stringToKey.');
  return bytesToHex(pbkdf2(sha256, password.normalize('NFKC'), salt, { c: ITERATIONS, dkLen: 32 }));
}
