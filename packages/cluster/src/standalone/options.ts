import { parseByteSize, parseDirectory, parseFilePath, parseName } from '@synod/terminal/options';
import { InvalidArgumentError } from 'commander';
import { shardCount } from '../launcher/defaults.ts';
import { hostName, hostPort } from './address.ts';

/** The ports for other nodes, and for clients. */
const NODE_PORT = 7_300;
const API_PORT = 7_401;

export interface NodeOption<T = unknown> {
  /** The placeholder for the value in `--help`. */
  readonly value: string;
  readonly about: string;
  readonly parse: (text: string) => T;
  readonly default?: string;
  /** The option accepts several values: separated by commas, or as an array in the configuration file. */
  readonly isList?: true;
  /** In the configuration file, a relative path is resolved against the file's directory. */
  readonly isPath?: true;
}

const oneOf =
  <const T extends string>(...choices: T[]) =>
  (text: string): T => {
    if (choices.includes(text as T)) return text as T;
    throw new InvalidArgumentError(`Expected one of ${choices.join(', ')}.`);
  };

/** The options of `synod kv node` and `synod kv init`. Each is a flag, a file field and an environment variable. */
export const NODE_OPTIONS = {
  name: { value: 'name', about: 'name of this node, unique in the cluster', parse: parseName },
  cluster: { value: 'name', about: 'name of the cluster', parse: parseName, default: 'kv' },
  data: {
    value: 'directory',
    about: 'data directory (default: .synod/nodes/NAME)',
    parse: parseDirectory,
    isPath: true,
  },
  listen: {
    value: 'address',
    about: 'where to listen for other nodes',
    parse: hostPort(NODE_PORT),
    default: `127.0.0.1:${NODE_PORT}`,
  },
  advertise: {
    value: 'address',
    about: 'where other nodes reach this one, if not at --listen',
    parse: hostPort(NODE_PORT),
  },
  join: {
    value: 'addresses',
    about: 'where members of the cluster listen for other nodes; one that runs is enough',
    parse: hostPort(NODE_PORT),
    isList: true,
  },
  api: {
    value: 'address',
    about: 'where to listen for clients',
    parse: hostPort(API_PORT),
    default: `127.0.0.1:${API_PORT}`,
  },
  'advertise-api': {
    value: 'address',
    about: 'where clients reach this node, if not at --api or at the host of --advertise',
    parse: hostPort(API_PORT),
  },
  'allowed-hosts': {
    value: 'names',
    about: 'further names by which clients reach the API, such as that of a load balancer',
    parse: hostName,
    isList: true,
  },
  certificates: {
    value: 'directory',
    about: 'mutual TLS between the nodes, and HTTPS for the API: has ca.pem, NAME.pem and NAME-key.pem',
    parse: parseDirectory,
    isPath: true,
  },
  'cluster-key': {
    value: 'file',
    about: 'in place of certificates: nodes prove themselves by the first key in this file, and accept all',
    parse: parseFilePath,
    isPath: true,
  },
  users: {
    value: 'file',
    about: 'JSON with the tokens and rights of those who may use the API',
    parse: parseFilePath,
    isPath: true,
  },
  shards: {
    value: 'count',
    about: 'number of shards, fixed when the cluster is founded (default: that of the cluster, at first 1)',
    parse: shardCount,
  },
  quota: {
    value: 'size',
    about: 'size of all keys and values, such as 500MB, from which on the store takes only deletes',
    parse: parseByteSize,
  },
  'log-format': {
    value: 'format',
    about: 'json or text (default: text at a terminal, otherwise json)',
    parse: oneOf('json', 'text'),
  },
  'log-level': {
    value: 'level',
    about: 'info, warning or error',
    parse: oneOf('info', 'warning', 'error'),
    default: 'info',
  },
} as const satisfies Record<string, NodeOption>;

type Table = typeof NODE_OPTIONS;

type ValueOf<O extends NodeOption> = O extends { readonly isList: true }
  ? readonly ReturnType<O['parse']>[]
  : ReturnType<O['parse']> | (O extends { readonly default: string } ? never : undefined);

/** The value of each option, as it was given. */
export type GivenOptions = { readonly [K in keyof Table]: ValueOf<Table[K]> };

export const VARIABLE_PREFIX = 'SYNOD_NODE_';

export const environmentVariableOf = (option: string): string =>
  VARIABLE_PREFIX + option.toUpperCase().replaceAll('-', '_');
