// The Node-only counterpart of `wire.ts`: transport internals for other packages of Synod.
export { Reporter } from './log.ts';
export { copyInto } from './platform/node.ts';
export { type CertificateCheck, type Certificates, certifiedBy, readCertificates } from './transport/certificates.ts';
export { GuardedTransport } from './transport/guarded-transport.ts';
export { advertisedHost, bracketed, checkOpenPort, isLoopback, isWildcard } from './transport/hosts.ts';
export { Listener } from './transport/listener.ts';
export { endsOf } from './transport/opening-connections.ts';
export { readOptions } from './transport/options.ts';
export { printable } from './transport/text.ts';
export { WS_CLOSE_OPTIONS, WsSocket } from './transport/ws-socket.ts';
