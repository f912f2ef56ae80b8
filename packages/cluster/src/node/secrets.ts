import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { inFile, readText } from '@synod/files/internal';
import { jsonFault, parseJson } from '@synod/files/internal/text';
import type { KvUsers } from '@synod/kv';
import { checkKvUsers, type KvCertificates } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import type { Trust } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { SecretSources } from '../launcher/messages.ts';

/** How often a node reads the files, in milliseconds. Watching them would miss a folder that is replaced. */
const POLL_MS = 1_000;

/** A node's own credentials, and the peers and users that it accepts. */
export interface NodeSecrets {
  readonly trust: Trust | undefined;
  readonly tls: KvCertificates | undefined;
  readonly users: KvUsers | undefined;
}

/** @throws SynodError `FILE_UNREADABLE`, `KV_USERS_INVALID` or `TLS_INVALID`. */
export function readSecrets(node: string, sources: SecretSources): NodeSecrets {
  const { certificates, clusterKeyFile, usersFile, launcher } = sources;
  const named = usersFile && usersIn(usersFile);
  const users = named ? { ...named, ...launcher } : undefined;
  if (certificates !== undefined) return { ...certificatesIn(certificates, node), users };
  const clusterKey = clusterKeyFile === undefined ? sources.clusterKey : keysIn(clusterKeyFile);
  return { trust: clusterKey === undefined ? undefined : { clusterKey }, tls: undefined, users };
}

function usersIn(file: string): KvUsers {
  const text = readText(file);
  const fault = jsonFault(text);
  // The parser's error is omitted, because it would quote secrets from the file.
  if (fault)
    throw new SynodError(
      'KV_USERS_INVALID',
      `${file} is not valid JSON at line ${fault.line}, column ${fault.column}; check the quotes, commas and brackets there.`,
    );
  return inFile(file, () => checkKvUsers(parseJson(text, file, 'KV_USERS_INVALID')));
}

const keysIn = (file: string): string[] =>
  readText(file)
    .split('\n')
    .filter((line) => !/^\s*(#|$)/.test(line));

function certificatesIn(directory: string, node: string): Pick<NodeSecrets, 'trust' | 'tls'> {
  const read = (name: string) => readText(join(directory, name));
  const readIfThere = (name: string) => (existsSync(join(directory, name)) ? read(name) : undefined);
  const own = { key: read(`${node}-key.pem`), cert: read(`${node}.pem`) };
  const trust = { ...own, ca: read('ca.pem'), crl: readIfThere('crl.pem') };
  const tls = { ...own, ca: readIfThere('clients-ca.pem'), crl: readIfThere('clients-crl.pem') };
  if (bodiesOf(tls.ca).some((body) => bodiesOf(trust.ca).includes(body)))
    throw new SynodError(
      'TLS_INVALID',
      `ca.pem and clients-ca.pem in ${directory} have the same authority, so a client could connect as a node; give clients their own.`,
    );
  return { trust, tls };
}

const bodiesOf = (pem = ''): string[] => pem.replace(/\s/g, '').match(/(?<=-----)[^-]{64,}(?=-----)/g) ?? [];

/** Receives a message without a subject, such as "uses the new users". The receiver adds the node as its subject. */
export type SecretsReporter = (text: string, level: 'info' | 'warning') => void;

interface Follower {
  readonly read: () => NodeSecrets;
  /** Applies one kind of secret. Throws if it is invalid. */
  readonly use: { readonly [K in keyof NodeSecrets]: (part: NonNullable<NodeSecrets[K]>) => void };
  readonly tell: SecretsReporter;
}

const PARTS = { trust: 'keys for other nodes', tls: 'certificates for clients', users: 'users' } as const;

/** Polls the secret files and applies valid changes. Returns a function that stops polling. */
export function followSecrets(first: NodeSecrets, { read, use, tell }: Follower): () => void {
  const inUse = new Map(Object.entries(first).map(([name, part]) => [name, JSON.stringify(part)]));
  let failure = { text: '', times: 0 };
  const look = () => {
    const secrets = read();
    for (const name of Object.keys(PARTS) as (keyof NodeSecrets)[]) {
      const part = secrets[name];
      if (part === undefined || JSON.stringify(part) === inUse.get(name)) continue;
      use[name](part as never);
      inUse.set(name, JSON.stringify(part));
      tell(`uses the new ${PARTS[name]}`, 'info');
    }
    failure = { text: '', times: 0 };
  };
  const timer = setInterval(() => {
    try {
      look();
    } catch (error) {
      const text = describeError(error);
      failure = { text, times: text === failure.text ? failure.times + 1 : 1 };
      // Warn only on the second failure: the first read may have found a new key beside the old certificate.
      if (failure.times === 2) tell(`keeps its former secrets: ${text}`, 'warning');
    }
  }, POLL_MS);
  return () => clearInterval(timer);
}
