import { X509Certificate } from 'node:crypto';
import type { KvStatus } from '../status.ts';
import type { ShardHistory } from './changes.ts';
import type { DiskSpace } from './disk.ts';

export interface CertificateExpiry {
  readonly subject: string;
  /** In milliseconds since 1970. */
  readonly expires: number;
}

/** The data that a node reports to `synod kv doctor`. */
export interface KvDiagnostics {
  readonly version: string | null;
  /** The node's wall-clock time, in milliseconds since 1970. */
  readonly time: number;
  readonly status: KvStatus;
  readonly histories: readonly ShardHistory[];
  /** How long a write to the disk takes at present. */
  readonly diskWriteMs: number;
  readonly diskSpace: DiskSpace | null;
  readonly certificates: readonly CertificateExpiry[];
}

/** Of several certificates with one subject, the one that expires first counts. */
export function certificateExpiriesOf(pems: readonly (string | Buffer | undefined)[]): CertificateExpiry[] {
  const blocks = pems.join('\n').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  const all = blocks.map((block) => {
    const { subject = '', validTo } = new X509Certificate(block);
    return { subject: subject.replaceAll('\n', ', '), expires: Date.parse(validTo) };
  });
  all.sort((a, b) => b.expires - a.expires);
  return [...new Map(all.map((each) => [each.subject, each])).values()];
}
