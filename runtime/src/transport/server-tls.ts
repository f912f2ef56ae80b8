import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { SynodError } from '@synod/protocol';
import { printable } from './text.ts';

export const serverTlsError = (cause: unknown) =>
  new SynodError(
    'TLS_INVALID',
    `Invalid TLS options of the server (${printable(String(cause))}); check the key and the certificate.`,
    { cause },
  );

/**
 * Returns the options of a server with a new key and certificate. Options that `next` leaves out, such as `ca`, stay.
 * @throws SynodError `TLS_INVALID`.
 */
export function rotatedTls(
  current: SecureContextOptions | undefined,
  next: SecureContextOptions,
): SecureContextOptions {
  if (!current) {
    const text =
      "This node was not started with the option tls.server. For the app's own server, call its setSecureContext.";
    throw new SynodError('TLS_INVALID', text);
  }
  const options = { ...current, key: undefined, cert: undefined, pfx: undefined, ...next };
  const { key, cert, pfx, passphrase } = options;
  try {
    // Node accepts an empty file, and a key of another type than the certificate. Every handshake would then fail.
    if (!pfx?.length && !(key?.length && cert?.length)) throw new Error('key or cert is missing');
    createSecureContext(options);
    const isPair = key && cert && !Array.isArray(key) && !Array.isArray(cert);
    if (isPair && !new X509Certificate(cert).checkPrivateKey(createPrivateKey({ key, passphrase })))
      throw new Error('the key is of another type');
  } catch (cause) {
    throw serverTlsError(cause);
  }
  return options;
}
