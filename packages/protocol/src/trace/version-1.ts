import * as v from 'valibot';
import {
  type FaultEvent,
  type FaultSource,
  faultBegins,
  faultEnds,
  faultEventSchema,
  type TraceFault,
} from './fault.ts';
import type { TraceRecord } from './trace.ts';

// Version 1 of the trace format recorded faults as text: notes with the codes `FAULT`, `FAULT_OVER` and `CONTROL`, and
// two notes without a code in counterexamples. Only this file reads them.

type Note = Extract<TraceRecord, { type: 'note' }>;
type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns a function that converts the records of one trace, in order: it turns version 1's notes about faults into
 * fault records, and returns all other records unchanged.
 */
export function faultsOfNotes(): (record: TraceRecord) => TraceRecord {
  const schedule = new Schedule();
  return (record) => {
    if (record.type !== 'note' || record.actor !== undefined) return record;
    const event = eventOf(record, schedule);
    if (!event) return record;
    const { type: _, text: __, code: ___, actor: ____, ...base } = record;
    return { ...base, ...event };
  };
}

function eventOf(note: Note, schedule: Schedule): FaultEvent | undefined {
  switch (note.code) {
    case 'FAULT':
      return schedule.begun(note) ?? laid(note, { by: 'person' });
    case 'FAULT_OVER':
      return schedule.over(note);
    case 'CONTROL': {
      const [, text, asked = 'the inspector'] = /^(.*?)(?: by (?:a person at )?(.+))?$/.exec(note.text) ?? [];
      return text === undefined ? undefined : laid({ ...note, text }, { by: 'person', asked });
    }
    case undefined:
      return ofModel(note);
    default:
      return undefined;
  }
}

/** Parses the checker's notes: `a partition parts c from p1, p2` and `the partition heals`. */
function ofModel({ text }: Note): FaultEvent | undefined {
  if (text === 'the partition heals') return faultEnds({ kind: 'partition' }, { by: 'model' });
  const sides = /^a partition parts (.+) from (.+)$/.exec(text)?.slice(1);
  return sides && faultBegins({ kind: 'partition', groups: sides.map(namesIn) }, { by: 'model' });
}

/**
 * Parses the note of a fault that a person requested, or that a node applied on request: `partition n1 | n2, n3`,
 * `drop 30 % from n1 to all`, `heal`.
 */
function laid({ node, text }: Note, source: FaultSource): FaultEvent | undefined {
  switch (text) {
    case 'heal':
      return faultEnds({ kind: 'partition' }, source);
    case 'clear':
      return faultEnds({ kind: 'all' }, source);
    case 'pause':
      return faultBegins({ kind: 'pause', nodes: [node] }, source);
    case 'resume':
      return faultEnds({ kind: 'pause', nodes: [node] }, source);
    default: {
      const fault = faultIn(text);
      return fault && faultBegins(fault, source);
    }
  }
}

function faultIn(text: string): TraceFault | undefined {
  const groups = /^partition (.+)$/.exec(text)?.[1];
  if (groups !== undefined) return checked({ kind: 'partition', groups: groups.split(' | ').map(namesIn) });
  const skew = /^skew (\S+) to ([\d.]+) times the true speed(?:, ([\d.]+) ms ahead)?$/.exec(text);
  if (skew) {
    const [, node, rate, jump] = skew;
    return checked({ kind: 'skew', nodes: [node], rate: Number(rate), ...(jump && { jumpMs: Number(jump) }) });
  }
  const [, kind, what = '', from = '', to = ''] =
    /^(drop|delay|duplicate|reorder) (.+) from (.+) to (.+)$/.exec(text) ?? [];
  const links = { kind, ...(from !== 'all' && { from: namesIn(from) }), ...(to !== 'all' && { to: namesIn(to) }) };
  const [first = Number.NaN, second] = (what.match(/[\d.]+/g) ?? []).map(Number);
  if (kind === 'delay') return checked({ ...links, addMs: [first, second ?? first] });
  return checked({ ...links, chance: first / 100, ...(second !== undefined && { withinMs: second }) });
}

const namesIn = (text: string): string[] => text.split(', ').filter((name) => name !== '');

/** Returns the fault if the fields are valid. */
function checked(fault: Fields): TraceFault | undefined {
  const result = v.safeParse(faultEventSchema.entries.fault, fault);
  return result.success ? result.output : undefined;
}

/**
 * A scheduled fault. Version 1 notes of a fault's end do not identify the fault, so they are matched against these
 * entries.
 */
interface Planned {
  readonly id: string;
  readonly text: string;
  readonly kind: string;
  /** The planned end. */
  readonly until: number;
  readonly fault: TraceFault;
  endedAt?: number;
  /** The nodes that recorded the start of the fault, and those that recorded its end. */
  readonly begun: Set<string>;
  readonly ended: Set<string>;
}

class Schedule {
  readonly #planned: Planned[] = [];

  /** Parses `partition for 90 ms: between {"shape":"isolate","node":"n1"}`: names followed by JSON. */
  begun({ at, node, text }: Note): FaultEvent | undefined {
    const [, kind, forMs, facts] = /^([a-z]+) for ([\d.]+) ms: (.*)$/.exec(text) ?? [];
    if (kind === undefined || facts === undefined) return undefined;
    const known = this.#planned.find(
      (each) => each.text === text && each.endedAt === undefined && !each.begun.has(node),
    );
    if (known) {
      known.begun.add(node);
      return eventFor(known, 'begin');
    }
    const fault = checked(plannedFault(kind, factsIn(facts), node)) ?? checked({ kind, nodes: [node] });
    if (!fault) return undefined;
    const id = String(this.#planned.length);
    const begun = new Set([node]);
    const ended = new Set<string>();
    const planned = { id, text, kind, until: at + Number(forMs), fault, begun, ended };
    this.#planned.push(planned);
    return eventFor(planned, 'begin');
  }

  /**
   * Parses `partition is over`.
   * Chooses the fault whose end another node just noted, else the one whose planned end has passed, else the first.
   */
  over({ at, node, text }: Note): FaultEvent | undefined {
    const open = this.#planned.filter(({ kind, ended }) => text === `${kind} is over` && !ended.has(node));
    const found =
      open.find(({ endedAt }) => endedAt === at) ??
      open.find(({ until, endedAt }) => endedAt === undefined && Math.abs(until - at) < 1) ??
      open.find(({ endedAt }) => endedAt === undefined);
    if (!found) return undefined;
    found.endedAt = at;
    found.ended.add(node);
    return eventFor(found, 'end');
  }
}

const eventFor = ({ id, fault }: Planned, phase: FaultEvent['phase']): FaultEvent => ({
  type: 'fault',
  phase,
  id,
  fault,
  by: 'schedule',
});

/** Stands for the node that had sent the most messages. */
const BUSIEST = '*busiest';

function factsIn(text: string): Fields {
  try {
    return Object.fromEntries(
      text.split(/, (?=[a-zA-Z]+ )/).map((fact) => {
        const at = fact.indexOf(' ');
        return [fact.slice(0, at), JSON.parse(fact.slice(at + 1)) as unknown];
      }),
    );
  } catch {
    return {};
  }
}

/** Converts a note's fields to those of a fault record. `*busiest` resolves to `node`, which wrote the note. */
function plannedFault(kind: string, { between, nodes, drift, ...facts }: Fields, node: string): Fields {
  if (kind === 'partition') return { kind, ...partsOf((between ?? {}) as Fields) };
  const known = Array.isArray(nodes) ? nodes.map((each) => (each === BUSIEST ? node : each)) : undefined;
  const rate = typeof drift === 'number' ? 1 + drift : 1;
  return { kind, ...facts, ...(known && { nodes: known }), ...(kind === 'skew' && { rate }) };
}

/**
 * Converts a partition shape to the fields of a fault record. Returns no fields if the shape uses `*busiest`, which
 * the note does not resolve.
 */
function partsOf({ shape, node, groups, left, right, order, from, to }: Fields): Fields {
  if ([node, groups, left, right, order, from, to].flat(2).includes(BUSIEST)) return {};
  switch (shape) {
    case 'isolate':
      return { groups: [[node]] };
    case 'groups':
      return { groups };
    case 'bridge':
      return { groups: [left, right] };
    case 'ring':
      return { ring: order };
    case 'oneWay':
      return { from, to };
    default:
      return {};
  }
}
