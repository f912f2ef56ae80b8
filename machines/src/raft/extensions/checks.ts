import * as v from 'valibot';
import {
  type ClientRequest,
  type ClientRequests,
  type CommandCheck,
  type CommandChecker,
  clientRequest,
  clientRequests,
  commandCheck,
  type StateMachine,
} from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import type { ServerProfile } from '../profile.ts';

// A schema may change a command, so it must run only once (no paper). A client that has run it sends a record of that
// check with the command. For other clients, the server runs it on receipt. The record becomes part of the entry.

type Request = ClientRequest | ClientRequests;

const commandsOf = (request: Request) => (request.type === 'ClientRequest' ? [request.command] : request.commands);

/** Returns the request with checked commands, or the reason for its refusal. */
function checkRequest(checker: CommandChecker, request: Request): Request | string {
  const inputs = commandsOf(request);
  if (request.checks) {
    if (request.checks.length !== inputs.length) return 'each command needs one check';
    return request.checks.map((check, at) => checker.refusalOf(inputs[at], check, true)).find(Boolean) ?? request;
  }
  const commands: unknown[] = [];
  const checks: CommandCheck[] = [];
  for (const input of inputs) {
    const result = checker.check(input);
    if ('refusal' in result) return result.refusal;
    commands.push(result.command);
    if (result.check) checks.push(result.check);
  }
  if (checks.length === 0) return request;
  const output = request.type === 'ClientRequest' ? { command: commands[0] } : { commands };
  return { ...request, ...output, checks };
}

/** The schemas of the messages that carry commands. */
export function requestSchemas<Command>({
  command,
  checker,
}: Pick<StateMachine<never, Command>, 'command' | 'checker'>) {
  const schemas = { ClientRequest: clientRequest(command), ClientRequests: clientRequests(command) };
  if (!checker) return schemas;
  const checked = ({ entries }: { readonly entries: v.ObjectEntries }) =>
    v.pipe(
      v.object({ ...entries, checks: v.exactOptional(v.array(commandCheck)) }),
      v.rawTransform(({ dataset, addIssue }) => {
        const result = checkRequest(checker, dataset.value as unknown as Request);
        if (typeof result === 'string') addIssue({ message: result });
        return result;
      }),
    );
  const any = v.unknown();
  const checking = { ClientRequest: checked(clientRequest(any)), ClientRequests: checked(clientRequests(any)) };
  return checking as unknown as typeof schemas;
}

/** Whether a member was last seen with another schema than this server has. */
export const hasMixedSchemas = ({ group, peers }: RaftContext): boolean =>
  peers.some((peer) => (group?.profiles[peer]?.schemas?.at(-1) ?? group?.schema) !== group?.schema);

/** A server with a new disk learns from its peers which schemas came before its own, and retries a refused entry. */
export function learnedSchemas(
  { schemas, group, unapplied }: RaftContext,
  profile: ServerProfile,
): Partial<RaftContext> {
  if (!schemas || !profile.schemas || !group?.schema) return {};
  const earlier = profile.schemas.slice(0, Math.max(0, profile.schemas.indexOf(group.schema)));
  const unknown = earlier.filter((schema) => !schemas.includes(schema));
  if (unknown.length === 0) return {};
  return { schemas: [...unknown, ...schemas], ...(!unapplied?.isReplay && { unapplied: null }) };
}
