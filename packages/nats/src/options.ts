import { SynodError } from '@synod/protocol';

/** The addresses of NATS servers and the client's credentials. The names are those of the `nats` command. */
export interface NatsOptions {
  /** `nats://host:port`, or `tls://host:port` to insist on TLS. Several URLs name servers of one NATS cluster. */
  readonly servers: string | readonly string[];
  /** Path of a credentials file, which holds a JWT and its seed. */
  readonly creds?: string;
  /** Path of a file with the seed of an nkey. */
  readonly nkey?: string;
  readonly token?: string;
  readonly user?: string;
  readonly password?: string;
  /** Path of the certificates of the authorities that may certify the server, in PEM. Default: those Node trusts. */
  readonly ca?: string;
  /** Path of this client's certificate, in PEM. */
  readonly cert?: string;
  /** Path of the private key of `cert`, in PEM. */
  readonly key?: string;
}

type Login = Omit<NatsOptions, 'servers'>;

const VARIABLES = ['creds', 'nkey', 'token', 'user', 'password', 'ca', 'cert', 'key'] as const;

/**
 * Builds options from comma-separated URLs and the environment variables of the `nats` command: `NATS_CREDS`,
 * `NATS_NKEY`, `NATS_TOKEN`, `NATS_USER`, `NATS_PASSWORD`, `NATS_CA`, `NATS_CERT` and `NATS_KEY`. `user:password@` or
 * `token@` in the URL replaces the token, user and password of the variables. The `servers` of the result hold no
 * secret, so you may print them.
 * @throws SynodError `NATS_OPTIONS`.
 */
export function natsOptions(
  url: string,
  env: Readonly<Record<string, string | undefined>> = process.env,
): NatsOptions & { readonly servers: readonly string[] } {
  const urls = url.split(',').map((each) => parseUrl(each.trim()));
  const given = VARIABLES.map((name) => [name, env[`NATS_${name.toUpperCase()}`]]).filter(([, value]) => value);
  const { token, user, password, ...files }: Login = Object.fromEntries(given);
  const inUrl = urls.find(({ username }) => username !== '');
  const login = inUrl ? loginOf(decode(inUrl.username), decode(inUrl.password)) : loginOf(user, password, token);
  return { servers: urls.map(({ protocol, host }) => `${protocol}//${host}`), ...files, ...login };
}

/** As for the `nats` command, a user without a password is a token. */
function loginOf(user: string | undefined, password: string | undefined, token = user): Login {
  if (user && password) return { user, password };
  return token ? { token } : {};
}

/**
 * The URLs of the servers.
 * @throws SynodError `NATS_OPTIONS` if the options contradict each other, or a URL cannot be used.
 */
export function serverUrlsOf({ servers, user, password, cert, key }: NatsOptions): readonly URL[] {
  const urls = [servers].flat().map(parseUrl);
  if (urls.length === 0) throw natsOptionsError('No NATS server is given; add its URL to servers.');
  if (urls.some(({ username, password }) => username !== '' || password !== ''))
    throw natsOptionsError('A URL in servers holds a user or a token; pass the URL through natsOptions(url).');
  if ((user === undefined) !== (password === undefined))
    throw natsOptionsError('Give both user and password, or neither.');
  if ((cert === undefined) !== (key === undefined))
    throw natsOptionsError('Give both cert (NATS_CERT) and key (NATS_KEY), or neither.');
  return urls;
}

// No error repeats the URL: it may hold a password.
function parseUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isBare = url && ['', '/'].includes(url.pathname + url.search + url.hash);
  if (url && isBare && url.hostname !== '' && ['nats:', 'tls:'].includes(url.protocol)) return url;
  throw invalidUrl();
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalidUrl();
  }
}

const invalidUrl = (): SynodError =>
  natsOptionsError(
    'Invalid URL of a NATS server; write nats://host:port or tls://host:port, and percent-encode a password.',
  );

export const natsOptionsError = (text: string): SynodError => new SynodError('NATS_OPTIONS', text);
