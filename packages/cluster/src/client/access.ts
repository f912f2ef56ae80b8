import type { KvClientOptions } from '@synod/kv/client';
import { parseFilePath, usageError } from '@synod/terminal/options';
import type { Command } from 'commander';

/** The credentials for a store's API. `ca`, `cert` and `key` are paths of PEM files. */
export interface ApiAccess {
  readonly token?: string | undefined;
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Skips the host name check, which is safe if `ca` signs only the nodes' certificates. */
  readonly anyHost?: boolean | undefined;
}

export type AccessOptions = Partial<Readonly<Record<'cacert' | 'cert' | 'key', string>>>;

/**
 * Adds the TLS options to a command. The token has no flag, because other users could see it in the process list.
 * `SYNOD_ENDPOINT` and `SYNOD_CACERT` stand in for `--endpoint` and `--cacert`, unless `--data` is given.
 */
export const withTlsOptions = (command: Command): Command =>
  command
    .option(
      '--cacert <file>',
      "authority that signed the nodes' certificates, for an https endpoint; SYNOD_CACERT and SYNOD_ENDPOINT can give both",
      parseFilePath,
    )
    .option('--cert <file>', 'client certificate of a user; a token goes into the variable SYNOD_TOKEN', parseFilePath)
    .option('--key <file>', 'private key of the client certificate', parseFilePath)
    .hook('preAction', () => {
      if (command.getOptionValueSource('data') === 'cli') return;
      const { endpoint = process.env.SYNOD_ENDPOINT?.match(/[^\s,]+/g), cacert = process.env.SYNOD_CACERT } =
        command.opts();
      if (!endpoint) return;
      command.setOptionValue('endpoint', endpoint);
      if (cacert) command.setOptionValue('cacert', cacert);
    });

/** Merges credentials. The user's options override those in the cluster's directory. @throws SynodError `USAGE`. */
export function resolveCredentials({ cacert, cert, key }: AccessOptions, ofCluster: ApiAccess = {}): ApiAccess {
  if ((cert === undefined) !== (key === undefined)) throw usageError('Give --cert and --key together.');
  const token = process.env.SYNOD_TOKEN || (cert === undefined ? ofCluster.token : undefined);
  return { ...(cacert === undefined ? ofCluster : { ca: cacert }), token, cert, key };
}

/** Converts credentials to options for `createKvClient`. @throws SynodError `FILE_UNREADABLE`, `USAGE`. */
export async function clientOptionsOf(access: ApiAccess = {}): Promise<Pick<KvClientOptions, 'token' | 'fetch'>> {
  const { token, anyHost, ...files } = access;
  const paths = Object.entries(files).filter((entry): entry is [string, string] => entry[1] !== undefined);
  if (paths.length === 0) return { token };
  const [{ Agent, fetch }, { createSecureContext }, { readText }] = await Promise.all([
    import('undici'),
    import('node:tls'),
    import('@synod/files/internal'),
  ]);
  const pems = Object.fromEntries(paths.map(([name, path]) => [name, readText(path)]));
  try {
    createSecureContext(pems);
  } catch (error) {
    throw usageError(
      `Cannot use ${files.cert} with ${files.key} (${(error as Error).message}); give two PEM files that match.`,
    );
  }
  const dispatcher = new Agent({ connect: { ...pems, ...(anyHost && { checkServerIdentity: () => undefined }) } });
  const withAgent = (url: string, init?: object) => fetch(url, { ...init, dispatcher });
  return { token, fetch: withAgent as unknown as typeof globalThis.fetch };
}
