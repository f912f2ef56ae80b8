import { type Address, nodeOf, type SimulationConfiguration } from '@synod/protocol';
import { describeEvent, formatCompact } from '@synod/protocol/internal/trace';
import type { SimCluster } from '../cluster.ts';
import { describeFault, type Schedule } from '../faults.ts';
import type { SimNode } from '../node.ts';
import type { ScheduledEvent } from '../queue.ts';
import { millis } from '../time.ts';

/** The kinds of steps that the user can choose instead of the run's next step. */
export type ChoiceKind = 'deliver' | 'drop' | 'timer' | 'sync' | 'request' | 'fault' | 'crash' | 'restart' | 'other';

/** A possible next step at a point of a run. */
export interface SimulationChoice {
  /**
   * Identifies the choice at this point, for `Deviation.choice`. `next` is the step that the run takes without
   * intervention, so it is not a deviation.
   */
  readonly id: string;
  readonly kind: ChoiceKind;
  /** The node of the step. Empty for a network fault. */
  readonly node: string;
  readonly text: string;
  /** When the step would occur without intervention, and what is unusual about executing it now. */
  readonly detail?: string;
}

/** The id of the step that the run takes without intervention. */
export const DEFAULT_CHOICE_ID = 'next';

/**
 * Returns all possible next steps, soonest first. The first one is the step that the run takes without intervention.
 */
export function choicesOf(
  cluster: SimCluster,
  { requests = [] }: SimulationConfiguration,
  schedule: Schedule,
): readonly SimulationChoice[] {
  const ahead = cluster.queue
    .all()
    .filter(({ kind }) => kind !== 'cancelled')
    .sort((a, b) => a.at - b.at || a.order - b.order);
  const moment = { cluster, requests, schedule, ahead };
  const offered = ahead.flatMap((scheduled, place) => offersOf(moment, scheduled, place === 0));
  const nodes = cluster.movable.map(({ name, up }): SimulationChoice => {
    const [kind, text] = up ? (['crash', `${name} crashes`] as const) : (['restart', `${name} starts again`] as const);
    return { id: `${kind}:${name}`, kind, node: name, text };
  });
  return [...offered, ...nodes.filter(({ kind, node }) => kind === 'crash' || cluster.node(node)?.mayRestart)];
}

/** Executes a choice now. Returns false if it is not possible. */
export function performChoice(
  cluster: SimCluster,
  { requests = [] }: SimulationConfiguration,
  choice: string,
): boolean {
  const colon = choice.indexOf(':');
  const kind = choice.slice(0, colon);
  const which = choice.slice(colon + 1);
  if (kind === 'crash' || kind === 'restart') {
    const node = cluster.movable.find(({ name }) => name === which);
    if (!node || (kind === 'crash' ? !node.up : !node.mayRestart)) return false;
    cluster.note(node.name, 'FORK', `${node.name} ${kind === 'crash' ? 'crashes' : 'starts again'}: a person chose it`);
    if (kind === 'crash') node.crash('chosen by a person');
    else node.restart();
    return true;
  }
  const scheduled = cluster.queue.all().find(({ order }) => `${order}` === which);
  if (!scheduled || scheduled.kind === 'cancelled' || (kind !== 'take' && kind !== 'drop')) return false;
  if (kind === 'drop' && scheduled.kind !== 'deliver') return false;
  if (kind === 'take' && !mayComeNow(cluster, requests, scheduled)) return false;
  cluster.queue.remove(scheduled);
  const { name } = placeOf(cluster, requests, scheduled) ?? {};
  const what = kind === 'drop' ? 'this message is lost' : 'this comes before its time';
  cluster.note(name ?? cluster.nodes[0]?.name ?? '', 'FORK', `${what}: a person chose it`);
  if (kind === 'drop') cluster.lose(scheduled);
  else cluster.dispatch(scheduled);
  return true;
}

/** Whether an event would be handled immediately. Others, such as a timer of a paused node, are not offered. */
function mayComeNow(cluster: SimCluster, requests: Requests, scheduled: ScheduledEvent): boolean {
  const { kind, target, source } = scheduled;
  const node = placeOf(cluster, requests, scheduled);
  if (!node?.up || node.paused) return false;
  if (kind === 'synced' || kind === 'diskNews' || kind === 'request') return true;
  if (cluster.actors[target]?.ended) return false;
  return kind === 'timer' || source === node.index || (!node.blocked && !cluster.network.isCut(source, node.index));
}

type Requests = NonNullable<SimulationConfiguration['requests']>;

/** Returns the node of an event, or undefined for a fault event. */
function placeOf(cluster: SimCluster, requests: Requests, { kind, target }: ScheduledEvent): SimNode | undefined {
  if (kind === 'synced' || kind === 'diskNews') return cluster.nodes[target];
  if (kind === 'request') return cluster.node(nodeOf(requests[target]?.to as Address));
  const actor = kind === 'deliver' || kind === 'timer' ? cluster.actors[target] : undefined;
  return actor && cluster.nodes[actor.node.index];
}

interface Moment {
  readonly cluster: SimCluster;
  readonly requests: Requests;
  readonly schedule: Schedule;
  readonly ahead: readonly ScheduledEvent[];
}

function offersOf(moment: Moment, scheduled: ScheduledEvent, isNext: boolean): readonly SimulationChoice[] {
  const { cluster, requests } = moment;
  const { kind, order, at, source } = scheduled;
  const place = placeOf(cluster, requests, scheduled);
  const node = place?.name ?? '';
  const text = textOf(moment, scheduled);
  const wait = `${formatCompact(Number(millis(at - cluster.now).toFixed(3)))} ms`;
  const common = { kind: KINDS[kind] ?? 'other', node, text } as const;
  const offers: SimulationChoice[] = [];
  if (isNext) offers.push({ ...common, id: DEFAULT_CHOICE_ID, detail: `the run's own next step, in ${wait}` });
  else if (mayComeNow(cluster, requests, scheduled)) {
    const overtaken = kind === 'deliver' ? overtakenBy(moment, scheduled) : 0;
    const past = overtaken > 0 ? `; it overtakes ${overtaken} on its link` : '';
    offers.push({ ...common, id: `take:${order}`, detail: `scheduled in ${wait}${past}` });
  }
  if (kind === 'deliver' && source !== place?.index)
    offers.push({ id: `drop:${order}`, kind: 'drop', node, text: `${text} is lost` });
  return offers;
}

function textOf({ cluster, requests, schedule }: Moment, { kind, target, message, from, id }: ScheduledEvent): string {
  const actor = cluster.actors[target]?.address;
  switch (kind) {
    case 'deliver':
      return `${describeEvent(message ?? {})} from ${from} to ${actor}`;
    case 'timer':
      return `${plain(id ?? '')} of ${actor} ends`;
    case 'synced':
      return `${cluster.nodes[target]?.name} completes a write to its disk`;
    case 'diskNews':
      return `${cluster.nodes[target]?.name} learns whether its disk is full`;
    case 'request': {
      const request = requests[target];
      return `${request?.to} is asked for ${describeEvent(request?.event ?? {})}`;
    }
    case 'faultBegins':
    case 'faultEnds': {
      const fault = schedule[target];
      const what = fault ? describeFault(fault) : 'a fault';
      return kind === 'faultBegins' ? what : `${what}: over`;
    }
    case 'copyDisks':
      return 'the disks are copied for a later restore';
    default:
      return 'messages are counted to find the busiest node';
  }
}

/** Counts the messages on the same link that are due before this one. */
function overtakenBy({ cluster, ahead }: Moment, { source, target, at, order }: ScheduledEvent): number {
  const node = (index: number) => cluster.actors[index]?.node.index;
  return ahead.filter(
    (other) =>
      other.kind === 'deliver' &&
      other.source === source &&
      node(other.target) === node(target) &&
      (other.at < at || (other.at === at && other.order < order)),
  ).length;
}

/** Shortens a timer id: `xstate.after.electionTimeout.raft.follower` becomes `electionTimeout`. */
const plain = (timer: string): string => timer.replace(/^xstate\.after\.([^.]+)\..*$/, '$1');

const KINDS: Readonly<Record<string, ChoiceKind>> = {
  deliver: 'deliver',
  timer: 'timer',
  synced: 'sync',
  request: 'request',
  faultBegins: 'fault',
  faultEnds: 'fault',
};
