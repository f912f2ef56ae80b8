import { dirname, resolve } from 'node:path';
import { readJson } from '@synod/files/internal';
import { isLoopback, isWildcard } from '@synod/runtime/internal/wire/node';
import { usageError } from '@synod/terminal/options';
import { InvalidArgumentError } from 'commander';
import { environmentVariableOf, type GivenOptions, NODE_OPTIONS, type NodeOption, VARIABLE_PREFIX } from './options.ts';

/** A node's validated options, with defaults applied. */
export interface NodeSettings extends GivenOptions {
  readonly name: string;
  /** An absolute path. */
  readonly data: string;
}

type Texts = Readonly<Record<string, string | undefined>>;

/** A source of option values. `place` names an option of this source in error messages. */
interface Source {
  readonly texts: Texts;
  readonly place: (option: string) => string;
}

const TABLE: Readonly<Record<string, NodeOption>> = NODE_OPTIONS;
const NAMES = Object.keys(TABLE);

/**
 * Reads the options of a node. Flags override environment variables, which override the configuration file.
 * @param flags by the names of the options, and `config` for the path of the file.
 * @throws SynodError `USAGE`, `FILE_UNREADABLE`.
 */
export function readNodeSettings(flags: Texts, environment: Texts): NodeSettings {
  const path = flags.config ?? (environment[environmentVariableOf('config')] || undefined);
  const sources: readonly Source[] = [
    { texts: flags, place: (option) => `--${option}` },
    { texts: inEnvironment(environment), place: environmentVariableOf },
    { texts: path === undefined ? {} : inFile(path), place: (option) => `"${option}" in ${path}` },
  ];
  const values = Object.entries(TABLE).map(([key, option]) => {
    const source = sources.find(({ texts }) => texts[key] !== undefined);
    return [key, parsed(option, source?.texts[key] ?? option.default, source?.place(key))];
  });
  const given = Object.fromEntries(values) as GivenOptions;
  const { name, data = `.synod/nodes/${name}` } = given;
  if (name === undefined)
    throw usageError('Give the node a name with --name; to try a store on one machine, use "synod run kv".');
  checkAddresses(given);
  checkSecurity(given);
  return { ...given, name, data: resolve(data) };
}

function parsed({ parse, isList }: NodeOption, text: string | undefined, place?: string): unknown {
  try {
    if (isList) return (text?.match(/[^\s,]+/g) ?? []).map(parse);
    return text === undefined ? undefined : parse(text);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw usageError(`Invalid value ${JSON.stringify(text?.slice(0, 200))} of ${place}. ${error.message}`);
  }
}

/** An empty variable counts as unset, because templates often leave variables empty. */
function inEnvironment(environment: Texts): Texts {
  const known = [...NAMES, 'config'].map(environmentVariableOf);
  const unknown = Object.keys(environment).find((each) => each.startsWith(VARIABLE_PREFIX) && !known.includes(each));
  if (unknown) throw usageError(`Unknown variable ${unknown} in the environment; use ${known.join(', ')}.`);
  return Object.fromEntries(NAMES.map((option) => [option, environment[environmentVariableOf(option)] || undefined]));
}

const inFile = (path: string): Texts =>
  readJson(path, 'configuration', 'USAGE', (content) => {
    if (typeof content !== 'object' || content === null || Array.isArray(content))
      throw usageError('Expected an object, such as { "name": "n1" }.');
    return Object.fromEntries(Object.entries(content).map(([key, value]) => [key, textOf(key, value, dirname(path))]));
  });

function textOf(key: string, value: unknown, directory: string): string {
  if (!NAMES.includes(key)) throw usageError(`Unknown option "${key.slice(0, 50)}"; use ${NAMES.join(', ')}.`);
  const { isList, isPath } = TABLE[key] as NodeOption;
  const items = isList && Array.isArray(value) ? value : [value];
  if (!items.every((item) => typeof item === 'string' || typeof item === 'number'))
    throw usageError(`"${key}" must be ${isList ? 'a list of texts' : 'a text or a number'}.`);
  const text = items.join();
  return isPath && text !== '' ? resolve(directory, text) : text;
}

function checkAddresses(given: GivenOptions): void {
  const { listen, advertise, join } = given;
  if (isWildcard(listen.host) && !advertise)
    throw usageError(`Other nodes cannot connect to ${listen.host}; say with --advertise where they reach this node.`);
  const dialled = [advertise ?? [], given['advertise-api'] ?? [], join].flat();
  if (dialled.some(({ host, port }) => isWildcard(host) || port === 0))
    throw usageError(
      '--advertise, --advertise-api and --join say where to connect; use neither 0.0.0.0 nor port 0 there.',
    );
  if (isLoopback((advertise ?? listen).host) && !join.every(({ host }) => isLoopback(host)))
    throw usageError(
      'Nodes on other machines cannot reach this one on loopback; give --listen an address of this machine.',
    );
}

function checkSecurity(given: GivenOptions): void {
  const { listen, advertise = listen, api, certificates, users, 'cluster-key': key } = given;
  if (certificates !== undefined && key !== undefined) throw usageError('Give either --cluster-key or --certificates.');
  const isOpen = !isLoopback(listen.host) || !isLoopback(advertise.host);
  // `--users` requires node authentication too, or clients could bypass the API through the peer port.
  if ((isOpen || users !== undefined) && (certificates ?? key) === undefined)
    throw usageError(
      `${isOpen ? 'Beyond loopback' : 'With --users'}, nodes must prove who they are. Make a key with "openssl rand -base64 32 > cluster.key" and give all nodes --cluster-key cluster.key, or use --certificates as SECURITY.md shows.`,
    );
  if (!isLoopback(api.host) && (certificates === undefined || users === undefined))
    throw usageError(
      'Beyond loopback, the API needs --certificates and --users; SECURITY.md shows how to make both. Or leave --api on 127.0.0.1.',
    );
}
