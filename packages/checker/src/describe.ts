import { redactValue, SecretPolicy } from '@synod/protocol/internal/secrets';
import { canonical } from '@synod/protocol/internal/values';
import type { ModelAction } from './search/path.ts';
import type { ActionKind } from './space/action.ts';
import type { ModelActor } from './space/actor.ts';
import type { StateSpace } from './space/state-space.ts';

/** The description of a step of a model. */
export interface StepDescription {
  readonly action: ActionKind;
  /** The node of the step. Empty when a partition starts or heals. */
  readonly node: string;
  readonly text: string;
}

export function describeAction(space: StateSpace, action: ModelAction): StepDescription {
  const { kind, actor: index, event: number } = action;
  const actor = space.actors[index] as ModelActor;
  const described = (text: string, node = actor.node): StepDescription => ({ action: kind, node, text });
  switch (kind) {
    case 'crash':
      return described(`${actor.node} crashes`);
    case 'loseDisk':
      return described(`${actor.node} crashes, and its disk is lost`);
    case 'restart':
      return described(`${actor.node} starts again`);
    case 'write':
      return described(`${actor.address} has written its next step to its disk`);
    case 'heal':
      return described('the partition heals', '');
    case 'partition': {
      const [others, side] = partitionSidesOf(space, number).map((nodes) => nodes.join(', '));
      return described(`a partition parts ${others} from ${side}`, '');
    }
    case 'drop':
    case 'lose': {
      const { message, from } = actor.event(number);
      return described(`${describe(message ?? {}, actor)} from ${from} to ${actor.address} is lost`);
    }
    default:
      return described(describeReceipt(actor, action));
  }
}

/** The two sides of one of a model's partitions. */
export function partitionSidesOf({ partitions, nodes }: StateSpace, number: number): readonly (readonly string[])[] {
  const side = [...(partitions[number] ?? [])];
  return [nodes.filter((node) => !side.includes(node)), side];
}

function describeReceipt(actor: ModelActor, { kind, event: number, sent, outcome }: ModelAction): string {
  const { event, message, from } = actor.event(number);
  const what = message
    ? `${actor.address} receives ${describe(message, actor)} from ${from}`
    : `${actor.address} takes ${describe(event, actor)}`;
  if (outcome?.failure !== undefined) return `${what} and fails: ${outcome.failure}`;
  if (kind !== 'cutShort') return what;
  return `${what}, and its node crashes after ${bits(sent)} of its messages`;
}

/** Formats a message or event, without the fields that the host adds. Secrets are hidden. */
function describe(event: object, { protocol: { secrets, needs = [] } }: ModelActor): string {
  const {
    type,
    from: _,
    at: __,
    ...fields
  } = redactValue(event, SecretPolicy.of().withMarks(secrets)) as Record<string, unknown>;
  for (const need of needs) delete fields[need];
  return `${type ?? 'something'}${Object.keys(fields).length > 0 ? canonical(fields).replaceAll('"', '') : ''}`;
}

/** How many bits are set. */
function bits(number: number): number {
  let count = 0;
  for (let rest = number; rest !== 0; rest &= rest - 1) count++;
  return count;
}
