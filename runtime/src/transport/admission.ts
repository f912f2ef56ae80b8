import { createHash, timingSafeEqual } from 'node:crypto';
import { isName, SynodError } from '@synod/protocol';
import { checkToken } from './settings.ts';
import { printable } from './text.ts';

/** Maps tokens to node names, as an object or a lookup function. */
export type NodeTokens =
  | Readonly<Record<string, string>>
  | ((token: string) => string | undefined | Promise<string | undefined>);

/** The web pages and token holders that may connect. */
export interface AdmissionPolicy {
  readonly origins: ReadonlySet<string>;
  /** Returns the node name of a token. Undefined if no tokens are configured. */
  readonly nodeOf: ((token: string) => string | undefined | Promise<string | undefined>) | undefined;
  /** The names that belong to tokens. Undefined unless `tokens` is an object. */
  readonly names: ReadonlySet<string> | undefined;
  /** Whether nodes prove themselves with a certificate or a cluster key. */
  readonly hasTrust: boolean;
  /** Whether this node shows a token to the nodes that it dials. */
  readonly showsToken: boolean;
}

/** @throws SynodError `ORIGIN_INVALID`, `TOKEN_INVALID` or `NODE_INVALID`. */
export function readAdmission(options: {
  readonly allowedOrigins?: readonly string[];
  readonly tokens?: NodeTokens;
  readonly token?: unknown;
  readonly trust?: unknown;
}): AdmissionPolicy {
  const { allowedOrigins = [], tokens } = options;
  if (allowedOrigins.length > 0 && !tokens) {
    const text = 'allowedOrigins needs the option tokens too, which says which node each page is.';
    throw new SynodError('TOKEN_INVALID', text);
  }
  return {
    origins: new Set(allowedOrigins.map(readOrigin)),
    nodeOf: typeof tokens === 'object' ? finder(tokens) : tokens,
    names: typeof tokens === 'object' ? new Set(Object.values(tokens)) : undefined,
    hasTrust: options.trust !== undefined,
    showsToken: options.token !== undefined,
  };
}

function readOrigin(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url.origin;
  throw new SynodError(
    'ORIGIN_INVALID',
    `Invalid origin "${printable(text)}" in allowedOrigins; write https://host or http://host:port, without a path.`,
  );
}

/** Compares fixed-length digests with all known tokens, so that timing reveals nothing. */
function finder(tokens: Readonly<Record<string, string>>): (token: string) => string | undefined {
  const known = Object.entries(tokens).map(([token, node]) => {
    if (isName(node)) return { digest: digestOf(checkToken(token)), node };
    // Do not quote the name: if key and value were swapped, it is a token.
    const text =
      'The option tokens has an invalid node name; write { [token]: node }, with names of letters, digits, ".", "-" and "_".';
    throw new SynodError('NODE_INVALID', text);
  });
  return (token) => {
    const digest = digestOf(token);
    const [found] = known.filter((each) => timingSafeEqual(each.digest, digest));
    // The app revokes a token by deleting it from the object.
    return found && Object.hasOwn(tokens, token) ? found.node : undefined;
  };
}

const digestOf = (token: string): Buffer => createHash('sha256').update(token).digest();
