import { type Address, SynodError } from '@synod/statechart/internal';

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;

const ACTOR_NAME = /^[\p{L}\p{M}\p{N}._:@+/=#%~'|$!&,-]{1,255}$/u;

/** Whether `name` can name an actor: 1–255 letters and digits of any script, or `._-:@+/=#%~'|$!&,`. */
export const isActorName = (name: string): boolean =>
  NAME.test(name) || (ACTOR_NAME.test(name) && !/^__.*__$/.test(name));

/**
 * Whether `name` is a valid name of a node, a cluster or a topic: 1–128 letters, digits, dots, dashes or underscores,
 * starting with a letter or digit.
 */
export const isName = (name: string): boolean => NAME.test(name);

/**
 * Builds the address of `actor` on `node`.
 * @throws SynodError `ADDRESS_INVALID` when either name is invalid.
 */
export function address(actor: string, node: string): Address {
  if (!isActorName(actor) || !isName(node)) throw invalidAddress(`${actor}@${node}`);
  return `${actor}@${node}`;
}

/**
 * Splits an address into actor and node.
 * @throws SynodError `ADDRESS_INVALID` when `text` is not of the form `actor@node`.
 */
export function parseAddress(text: string): { actor: string; node: string } {
  const at = text.lastIndexOf('@');
  const actor = text.slice(0, at);
  const node = text.slice(at + 1);
  if (at < 0 || !isActorName(actor) || !isName(node)) throw invalidAddress(text);
  return { actor, node };
}

/** The index of the last `@`, or -1. This runs several times for each message, and `lastIndexOf` is slow in V8. */
function separatorOf(text: string): number {
  let at = text.length - 1;
  while (at >= 0 && text.charCodeAt(at) !== 0x40) at--;
  return at;
}

/** Whether `text` is a well-formed address. */
export function isAddress(text: unknown): text is Address {
  if (typeof text !== 'string') return false;
  const at = separatorOf(text);
  return at > 0 && isActorName(text.slice(0, at)) && isName(text.slice(at + 1));
}

/**
 * The node of a well-formed address.
 * Does not validate, but is empty for text without `@`, such as an app's own field `from`.
 */
export const nodeOf = (to: Address): string => to.slice(separatorOf(to) + 1 || to.length);

/** The actor of a well-formed address. Does not validate. */
export const actorOf = (to: Address): string => to.slice(0, separatorOf(to));

export const invalidAddress = (text: string) =>
  new SynodError(
    'ADDRESS_INVALID',
    `Invalid address "${text.slice(0, 200)}"; write actor@node, without spaces, and with only letters, digits, ".", "-" or "_" in the name of the node.`,
  );
