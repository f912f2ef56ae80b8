// Released names of `synod/runtime/wire/node` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  Reporter,
} from './log.ts';
export {
  /** @deprecated Internal. */
  copyInto,
} from './platform/node.ts';
export {
  /** @deprecated Internal. */
  type CertificateCheck,
  /** @deprecated Internal. */
  type CertificateCheck as Certified,
  /** @deprecated Internal. */
  type Certificates,
  /** @deprecated Internal. */
  certifiedBy,
  /** @deprecated Internal. */
  readCertificates,
} from './transport/certificates.ts';
export {
  /** @deprecated Internal. */
  Listener,
} from './transport/listener.ts';
export {
  /** @deprecated Internal. */
  endsOf,
} from './transport/opening-connections.ts';
export {
  /** @deprecated Internal. */
  readOptions,
} from './transport/options.ts';
export {
  /** @deprecated Internal. */
  printable,
} from './transport/text.ts';
export {
  /** @deprecated Internal. */
  WS_CLOSE_OPTIONS,
  /** @deprecated Internal. */
  WS_CLOSE_OPTIONS as CLOSING,
  /** @deprecated Internal. */
  WsSocket,
} from './transport/ws-socket.ts';
