import { affectsLink, isPartitioned } from '@synod/protocol/internal/host';
import { describeFault, type FaultEvent, isLinkFault, type TraceFault } from '@synod/protocol/internal/trace';
import { byName } from '../system/by-name.ts';
import type { FaultState } from '../system/controls.ts';
import { joinWithAnd } from './phrases.ts';

/** A mark on the timeline. */
export interface TimelineFlag {
  readonly kind: 'kill' | 'partition' | 'fault' | 'repair' | 'violation';
  readonly label: string;
  readonly at: number;
  readonly index: number;
  readonly nodes: readonly string[];
}

/** The description of a fault or a repair. */
export interface FaultNarration extends Omit<TimelineFlag, 'at' | 'index'> {
  readonly text: string;
}

/** Records with the same id within this time count as one fault, even if nodes describe it differently. */
const SAME_MS = 300;
const MAX_FAULTS = 1_000;

/** Whether a record is of a clock that jumps, and then runs at the normal rate. It ends a skew, if there is one. */
const isJump = (phase: FaultEvent['phase'], fault: TraceFault): fault is TraceFault & { readonly jumpMs: number } =>
  phase === 'end' && fault.kind === 'skew' && fault.rate === 1 && fault.jumpMs !== undefined;

/** Tracks the active network and clock faults. */
export class FaultTracker {
  readonly #active = new Map<string, TraceFault>();
  readonly #reported = new Map<string, { readonly phase: string; readonly json: string; readonly at: number }>();

  constructor({ groups, paused }: Pick<FaultState, 'groups' | 'paused'> = { groups: [], paused: [] }) {
    if (groups.length > 0) this.#active.set('partition', { kind: 'partition', groups });
    for (const node of paused) this.#active.set(`pause ${node}`, { kind: 'pause', nodes: [node] });
  }

  /** Applies a fault record at time `at`. Returns false for a duplicate, since every affected node writes one. */
  take({ id, phase, fault }: FaultEvent, at = Number.NaN): boolean {
    const json = JSON.stringify(fault);
    const last = this.#reported.get(id);
    const isRecent = at - (last?.at ?? Number.NaN) < SAME_MS;
    const isSame =
      last?.phase === phase && (isJump(phase, fault) ? isRecent : phase === 'end' || last.json === json || isRecent);
    if (isSame) return false;
    if (fault.kind === 'all') {
      for (const [key, { kind }] of this.#active)
        if (kind !== 'pause' && kind !== 'crash' && kind !== 'disk') {
          this.#active.delete(key);
          this.#reported.set(key, { phase, json, at });
        }
    } else if (phase === 'begin') this.#reported.delete('all');
    if (this.#reported.size > MAX_FAULTS) this.#reported.clear();
    this.#reported.set(id, { phase, json, at });
    if (phase === 'end') this.#active.delete(id);
    else if (this.#active.size < MAX_FAULTS && fault.kind !== 'crash') this.#active.set(id, fault);
    return true;
  }

  get isSplit(): boolean {
    return [...this.#active.values()].some(({ kind }) => kind === 'partition');
  }

  isPaused = (node: string): boolean =>
    [...this.#active.values()].some((fault) => fault.kind === 'pause' && fault.nodes.includes(node));

  /** Whether two nodes are cut off in at least one direction. */
  parts = (a: string, b: string): boolean =>
    a !== b && [...this.#active.values()].some((fault) => blocksLink(fault, a, b) || blocksLink(fault, b, a));
}

/** Whether a fault lets no message through from one node to another. */
export function blocksLink(fault: TraceFault, from: string, to: string): boolean {
  if (fault.kind === 'drop') return fault.chance === 1 && affectsLink(fault, from, to);
  if (fault.kind !== 'partition') return false;
  const { groups = [], ring = [] } = fault;
  const [only] = groups;
  if (only && groups.length === 1) return only.includes(from) !== only.includes(to);
  if (only) return isPartitioned(groups, from, to);
  const apart = Math.abs(ring.indexOf(from) - ring.indexOf(to));
  if (ring.includes(from) && ring.includes(to)) return apart > 1 && apart < ring.length - 1;
  return (fault.from?.includes(from) && fault.to?.includes(to)) === true;
}

/**
 * Describes a fault record. `titled` adds a node's role, as in `n3, the leader,`. `isSplit` says whether a partition
 * remains afterwards.
 */
export function narrateFault(event: FaultEvent, titled: (node: string) => string, isSplit: boolean): FaultNarration {
  const { phase, fault, by } = event;
  const nodes = 'nodes' in fault ? fault.nodes : [];
  const says = (person: string, other: string): string => finishSentence(by === 'person' ? `You ${person}` : other);
  const who = joinWithAnd(nodes.map(titled));
  if (isJump(phase, fault)) {
    const how = `forward by ${fault.jumpMs} ms`;
    const text = says(`moved the clock of ${who} ${how}`, `The clock of ${who} jumped ${how}`);
    return { kind: 'fault', label: `skew ${nodes}`, nodes, text };
  }
  if (phase === 'end') {
    const repair = { kind: 'repair', nodes } as const;
    if (fault.kind === 'partition' && isSplit)
      return { ...repair, label: 'heal', text: 'A partition ended; another remains.' };
    if (fault.kind === 'partition')
      return { ...repair, label: 'heal', text: says('healed the network', 'The network healed') };
    if (fault.kind === 'pause')
      return { ...repair, label: `resume ${nodes}`, text: says(`resumed ${who}`, `${who} resumed after a pause`) };
    const what = fault.kind === 'all' ? 'all network and clock faults' : `the ${nameOf(fault)}`;
    return { ...repair, label: 'repair', text: says(`ended ${what}`, `The ${what.replace(/^(the|all) /, '')} ended`) };
  }
  if (fault.kind === 'partition') {
    const how = partsOf(fault, titled);
    return {
      kind: 'partition',
      label: 'partition',
      nodes,
      text: says(`split the network${how}`, `The network split${how}`),
    };
  }
  const flag = { kind: 'fault', label: `${fault.kind} ${nodes}`.trim(), nodes } as const;
  if (fault.kind === 'pause') return { ...flag, text: says(`paused ${who}`, `${who} paused`) };
  const words = describeFault({ phase, id: event.id, fault, by });
  return { ...flag, text: says(`added a fault: ${words}`, `A fault began: ${words}`) };
}

/** Ends a sentence, removing the extra comma left by a phrase such as `n3, the leader,`. */
export const finishSentence = (text: string): string => `${text.replaceAll(',,', ',').replace(/,$/, '')}.`;

const NAMES = { drop: 'loss', delay: 'delay', duplicate: 'duplication', reorder: 'reordering' } as const;

function nameOf(fault: TraceFault): string {
  if (isLinkFault(fault)) return `${NAMES[fault.kind]} of messages`;
  return `${fault.kind === 'skew' ? 'clock skew' : `${fault.kind} fault`} of ${joinWithAnd('nodes' in fault ? fault.nodes : [])}`;
}

function partsOf(fault: Extract<TraceFault, { kind: 'partition' }>, titled: (node: string) => string): string {
  const { groups = [], ring = [], from = [], to = [] } = fault;
  const named = (nodes: readonly string[]) => joinWithAnd(nodes.toSorted(byName).map(titled));
  const [smallest, ...others] = groups.toSorted((a, b) => a.length - b.length);
  if (smallest) {
    const rest = others.map(named).join(', and from ') || 'all others';
    return `: ${named(smallest)} ${smallest.length === 1 ? 'is' : 'are'} cut off from ${rest}`;
  }
  if (ring.length > 0) return ` into a ring: ${joinWithAnd(ring)} reach only their neighbours`;
  return from.length > 0
    ? ` one way: nothing gets from ${named(from)} to ${named(to.filter((node) => !from.includes(node)))}`
    : '';
}
