import { type Address, actorOf, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import * as v from 'valibot';
import { isAskName, type PendingAsks } from './asks.ts';
import { SYSTEM_ACTOR } from './watches.ts';

const isCode = (text: string): boolean => /^[A-Z][A-Z0-9_]{0,63}$/.test(text);

/** Tells the asking node that its message was refused, so that the `ask` fails without waiting for its timeout. */
const refused = v.object({
  type: v.literal('Refused'),
  request: v.pipe(v.string(), v.check(isName)),
  code: v.pipe(v.string(), v.check(isCode)),
  text: v.pipe(v.string(), v.maxLength(1_000)),
  definite: v.boolean(),
});

/** Builds the `Refused` message for the request at `from`, with its destination. */
export const refusalMessageFor = (
  from: Address,
  { code, message, definite }: SynodError,
): { to: Address; message: Message } => {
  const refusal: v.InferOutput<typeof refused> = {
    type: 'Refused',
    request: actorOf(from),
    code,
    text: message.slice(0, 1_000).toWellFormed(),
    definite,
  };
  return { to: address(SYSTEM_ACTOR, nodeOf(from)), message: refusal };
};

/** Ends the request that another node refused. Returns false for other messages. */
export function handleRefusal(asks: PendingAsks, node: string, from: Address, message: Message): boolean {
  if (message.type !== 'Refused' || actorOf(from) !== SYSTEM_ACTOR) return false;
  const parsed = v.safeParse(refused, message);
  if (!parsed.success || !isAskName(parsed.output.request)) return false;
  const { request, code, text, definite } = parsed.output;
  asks.refuse(address(request, node), nodeOf(from), new SynodError(code, text, { definite }));
  return true;
}
