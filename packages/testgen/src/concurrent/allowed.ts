import type { ModelGraph } from '../conformance/graph.ts';
import type { PayloadMixer } from '../conformance/mixer.ts';
import { isSent } from '../conformance/preconditions.ts';
import { IdFields, type KindedId } from '../play/id-fields.ts';
import type { AnyImplementation } from '../steps/implementation.ts';
import type { ClientCommand } from '../steps/race.ts';
import { sendStepOf } from '../steps/step.ts';
import type { SubjectState } from '../steps/subject.ts';

/** Maximum partial orders of one set of commands. It bounds the work of judging a run. */
const MAX_ORDERS = 600;

/** The members of an implementation that limit which commands may be sent. */
export type CommandRules = Pick<AnyImplementation, 'refusals' | 'idFields'>;

/** Why commands may not be sent together. */
export type Obstacle = 'model' | 'refusal' | 'id' | 'size';

/**
 * Finds what keeps commands from being sent together, or returns undefined.
 * The system may take them in any order, so each order must be a valid sequential test.
 */
export function findObstacle(
  { graph, mixer }: { readonly graph: ModelGraph; readonly mixer?: PayloadMixer },
  start: SubjectState,
  commands: readonly ClientCommand[],
  { refusals, idFields }: CommandRules,
): Obstacle | undefined {
  const fields = new IdFields(idFields);
  const holds = (world: SubjectState, id: KindedId) => fields.inContext(world).some(({ key }) => key === id.key);
  const used = commands.map(({ send }) => fields.inStimulus({ send }));
  const orders = new Map([['', { world: start, left: [...commands.keys()] }]]);
  for (const { world, left } of orders.values())
    for (const at of left) {
      const { client, send, by, sender } = commands[at] as ClientCommand;
      if (left.some((other) => other < at && commands[other]?.client === client)) continue;
      const edge = graph.step(world, sendStepOf({ send, by, sender }));
      if (!edge || mixer?.hasDoubtfulFraction([edge])) return 'model';
      if (!isSent(refusals, edge)) return 'refusal';
      const rest = left.filter((other) => other !== at);
      const wanted = rest.flatMap((other) => used[other] ?? []);
      // No client can know the system's id of a thing that another command is still making.
      if (wanted.some((id) => !holds(world, id) && holds(edge.taken.world, id))) return 'id';
      orders.set(`${rest} ${edge.taken.world.key}`, { world: edge.taken.world, left: rest });
      if (orders.size > MAX_ORDERS) return 'size';
    }
  return undefined;
}
