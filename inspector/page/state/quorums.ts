import { affectsLink, isPartitioned } from '@synod/protocol/internal/host';
import type { QuorumView } from '@synod/statechart/internal';
import { topLevelStateText } from '../../src/model/chart/active.ts';
import { isRecordObject, readTraceList, stringsOf } from '../../src/model/lists.ts';
import { byName } from '../../src/model/system/by-name.ts';
import { type FaultState, noFaults } from '../../src/model/system/controls.ts';
import type { SystemState, TracedActor } from '../../src/model/system/state.ts';

/** An actor's progress towards a quorum. */
export interface QuorumProgress {
  readonly node: string;
  readonly address: string;
  /** The quorum's label: `votes`, `accepted 17`. */
  readonly what: string;
  /** The members, with whether each has replied and is reachable. */
  readonly members: readonly {
    readonly address: string;
    readonly hasAnswered: boolean;
    readonly isReachable: boolean;
  }[];
  readonly answered: number;
  readonly reachable: number;
  readonly needed: number;
  /** Whether the actor's current state depends on this quorum. */
  readonly isOfState: boolean;
}

/** Maximum number of quorums shown for a context field that has one per key, such as per log slot. Keeps the last. */
const MAX_KEYS = 4;
const MAX_MEMBERS = 200;

/** The progress of all declared quorums of the running actors. */
export function quorumProgressOf(system: SystemState, faults: FaultState = noFaults): QuorumProgress[] {
  const tallies = Object.values(system).flatMap(({ node, up, actors }) => {
    const reaches = (address: string) => canReach(system, faults, node, address.slice(address.lastIndexOf('@') + 1));
    const running = up ? Object.values(actors).filter(({ phase }) => phase === 'running') : [];
    return running.flatMap((actor) => quorumsOfActor(node, actor, reaches));
  });
  return tallies.sort((a, b) => byName(a.address, b.address));
}

/** Whether two nodes can exchange messages in both directions, given the known faults. */
function canReach(system: SystemState, { paused, groups, links }: FaultState, from: string, to: string): boolean {
  if (from === to) return true;
  if (system[to]?.up === false || paused.includes(to) || isPartitioned(groups, from, to)) return false;
  const cuts = links.filter((fault) => fault.kind === 'drop' && fault.chance === 1);
  return !cuts.some((fault) => affectsLink(fault, from, to) || affectsLink(fault, to, from));
}

function quorumsOfActor(node: string, actor: TracedActor, reaches: (address: string) => boolean): QuorumProgress[] {
  const { chart, state } = actor;
  const quorums = isRecordObject(chart.view) ? readTraceList(chart.view.quorums)?.items : undefined;
  return (quorums ?? []).filter(isQuorum).flatMap((quorum) => {
    if (quorum.state !== undefined && quorum.state !== topLevelStateText(state)) return [];
    const members = [...(quorum.withSelf ? [actor.address] : []), ...stringsOf(actor.context[quorum.members])];
    const unique = [...new Set(members)].slice(0, MAX_MEMBERS).sort(byName);
    const needed = quorum.needs === 'all' ? unique.length : Math.floor(unique.length / 2) + 1;
    return answersOf(quorum, actor).map(({ what, answers }): QuorumProgress => {
      const shown = unique.map((address) => ({
        address,
        hasAnswered: answers.includes(address),
        isReachable: reaches(address),
      }));
      return {
        node,
        address: actor.address,
        what,
        members: shown,
        answered: shown.filter(({ hasAnswered }) => hasAnswered).length,
        reachable: shown.filter(({ isReachable }) => isReachable).length,
        needed,
        isOfState: quorum.state !== undefined,
      };
    });
  });
}

/** Validates a quorum declaration from an untrusted trace. */
const isQuorum = (quorum: unknown): quorum is QuorumView =>
  isRecordObject(quorum) && [quorum.name, quorum.field, quorum.members].every((text) => typeof text === 'string');

interface Answers {
  readonly what: string;
  readonly answers: readonly string[];
}

/**
 * Reads which members have replied from a quorum's context field. The field is a list of members, a map of such
 * lists, or a map from member to log index. In the last case, a member counts if it has the whole log.
 */
function answersOf({ name, field, withSelf }: QuorumView, { address, context, chart }: TracedActor): Answers[] {
  const value = context[field];
  const list = readTraceList(value);
  if (list) return list.items.length > 0 ? [{ what: name, answers: stringsOf(value) }] : [];
  if (!isRecordObject(value)) return [];
  const entries = Object.entries(value);
  const numbers = entries.filter((entry): entry is [string, number] => typeof entry[1] === 'number');
  if (numbers.length > 0) {
    const last = lastIndexOf(chart.view, context) ?? Math.max(...numbers.map(([, index]) => index));
    const through = numbers.filter(([, index]) => index >= last).map(([member]) => member);
    return [{ what: `${name} up to ${last}`, answers: withSelf ? [address, ...through] : through }];
  }
  const lists = entries.filter(([, answers]) => Array.isArray(answers)).slice(-MAX_KEYS);
  return lists.map(([key, answers]) => ({ what: `${name} ${key}`, answers: stringsOf(answers) }));
}

/** The index of the last entry of the log that a protocol declares. */
function lastIndexOf(view: unknown, context: TracedActor['context']): number | undefined {
  const log = isRecordObject(view) ? view.log : undefined;
  if (!isRecordObject(log) || typeof log.field !== 'string') return undefined;
  const list = readTraceList(context[log.field]);
  const first = typeof log.first === 'number' ? log.first : 1;
  return list && first + list.hidden + list.items.length - 1;
}
