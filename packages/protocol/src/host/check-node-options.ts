import {
  checkOptions,
  HIDDEN_KEY,
  type OptionHandling,
  type Places,
  SynodError,
  type UnknownOption,
} from '@synod/statechart/internal';
import { isPlainObject } from '../values/plain.ts';

/** The options that are easily given to another part of a node. */
const ELSEWHERE: Places = {
  createSystem: 'node storage transport membership rules',
  'createWebSocketTransport on Node': 'listen peers trust tokens tls allowedOrigins',
  'trust of createWebSocketTransport': 'clusterKey',
  createKvServer: 'users',
  'replicate, coordinate, createKvNode or replicatedStore': 'join',
};

/** The names of credentials and access rules, in Synod and in other servers. */
const ACCESS =
  /^(trust|tls|ssl|psk|jwt|cert|cred|allow|deny|whitelist|verify|encrypt|auth(?!or$))|(token|secret|password|passphrase|origin|(^|api|cluster|shared|private|^n)[-_]?key)s?$|^(ca|crl|acl|(access[-_]?)?rules|access([-_]?control)?|users?|caller|permissions)$/i;

/** Whether a value holds a credential or an access rule, as in `{ security: { clusterKey } }`. */
const holdsAccess = (value: unknown, depth = 4): boolean =>
  depth > 0 &&
  isPlainObject(value) &&
  Object.entries(value).some(([key, item]) => ACCESS.test(key) || holdsAccess(item, depth - 1));

function refuseAccess({ key, meant = key, value, text }: UnknownOption): void {
  // These values ask for no protection.
  if ((value ?? false) === false) return;
  if (key === HIDDEN_KEY || ACCESS.test(key) || ACCESS.test(meant) || holdsAccess(value))
    throw new SynodError('OPTION_MISPLACED', `A credential or access rule would have no effect: ${text}`);
}

/**
 * `checkOptions` for a function that sets up a node or a server, or a part of one.
 * It refuses an unknown key that looks like a credential or an access rule, because the node would be open without it.
 * @throws SynodError `OPTION_MISPLACED`.
 */
export const checkNodeOptions: typeof checkOptions = (owner, options, names, handling) => {
  const refuse: OptionHandling['refuse'] = (unknown) => {
    handling?.refuse?.(unknown);
    refuseAccess(unknown);
  };
  checkOptions(owner, options, names, { ...handling, elsewhere: { ...ELSEWHERE, ...handling?.elsewhere }, refuse });
};
