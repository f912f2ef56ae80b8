import { type Address, nodeOf } from '@synod/protocol';
import { isRecordObject, readTraceList } from '../lists.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { byName } from '../system/by-name.ts';
import type { SentCommand } from '../system/controls.ts';
import type { SystemState } from '../system/state.ts';
import type { HealthTracker } from './health.ts';
import type { Narration } from './lines.ts';
import { isInState, type Phrasebook, stateKeys } from './phrasebook.ts';
import { joinWithAnd } from './phrases.ts';

export const WRITE_STAGES = ['appended', 'replicated', 'committed', 'applied'] as const;
type Stage = (typeof WRITE_STAGES)[number];

/** A write from the page. */
export interface FollowedWrite extends SentCommand {
  readonly key: string;
  /** The index of the note that announces the write. */
  readonly index: number;
  /** The actor that last took the write through each stage. */
  readonly stages: Map<Stage, string>;
  /** The index of the write's entry in the log of each actor that has it. */
  readonly entries: Map<string, number>;
  /** The system before the write. An entry that was committed then belongs to another write. */
  readonly before: SystemState;
}

/** A write in doubt may take effect at any time, so only a limit ends the search for it. */
const MAX_WRITES = 20;

const SESSION =
  'For its first write, a client opens a session, so that a retry takes effect only once. That takes further requests and entries of the log.';

const SENT = /^write as command (\d+)(?: of client (\d+))? by a person at the inspector: (.*)$/s;
const ENDED = /^write (failed|in doubt): (.*)\n(.*)$/s;

/** The text of the note that precedes a write. */
export const sentWriteNote = (key: string, { client, number }: SentCommand): string =>
  `write as command ${number}${client === undefined ? '' : ` of client ${client}`} by a person at the inspector: ${key}`;

/** The text of the note about a write that got an error. */
export const failedWriteNote = (key: string, isInDoubt: boolean, cause: string): string =>
  `write ${isInDoubt ? 'in doubt' : 'failed'}: ${key}\n${cause.replaceAll('\n', ' ')}`;

export const failedWriteText = (key: string, isInDoubt: boolean): string =>
  isInDoubt ? `“${key}” is in doubt: it may still take effect.` : `“${key}” was not written.`;

const fieldsOf = (value: unknown) => (isRecordObject(value) ? value : {});

/**
 * Follows the page's writes through a replicated log. The stages come from a leader's records, which arrive in order.
 */
export class WriteTracker {
  /** The latest writes, oldest first. */
  all: readonly FollowedWrite[] = [];
  readonly #trace: TraceStore;

  constructor(trace: TraceStore) {
    this.#trace = trace;
  }

  /** Narrates a note of the inspector, if it is about a write. */
  note(index: number, text: string, health: HealthTracker): Narration | undefined {
    const [, outcome, failed = '', cause] = ENDED.exec(text) ?? [];
    if (outcome) {
      const outage = health.outages.find(({ to }) => to === undefined);
      const detail = health.missingMajority ?? (outage ? `${outage.name}.` : cause);
      return { who: '', text: failedWriteText(failed, outcome !== 'failed'), detail };
    }
    const [, number, client, key] = SENT.exec(text) ?? [];
    if (key === undefined) return undefined;
    const command = { number: Number(number), ...(client && { client: Number(client) }) };
    const write = {
      ...command,
      key,
      index,
      stages: new Map(),
      entries: new Map(),
      before: this.#trace.systemAt(index),
    };
    const isFirst = this.all.every((each) => each.client !== command.client);
    this.all = [...this.all.slice(1 - MAX_WRITES), write];
    return { who: '', text: `You write “${key}”.`, ...(isFirst && { detail: SESSION }) };
  }

  /** Narrates the stages that writes reach in a step or an emitted event. */
  stagesAt(index: number, { view }: Phrasebook): Narration[] {
    const open = this.all.filter(({ stages }) => !stages.has('applied'));
    if (open.length === 0 || !view.request) return [];
    const actor = this.#trace.actor(index);
    return open.flatMap((write) =>
      this.#reached(write, index, view).flatMap(([stage, rest]) => {
        if (write.stages.get(stage) === actor) return [];
        write.stages.set(stage, actor);
        return { who: nodeOf(actor as Address), text: `${stage} “${write.key}”${rest}.` };
      }),
    );
  }

  #reached(write: FollowedWrite, index: number, view: Phrasebook['view']): [Stage, string][] {
    const { request, log, health, quorums } = view;
    const { client = '', number = '', committed = '' } = request ?? {};
    const record = this.#trace.peekRecord(index);
    const actor = this.#trace.actor(index);
    const known = write.entries.get(actor);
    if (record.type === 'emit') {
      const applied = record.event.type === request?.applied && readTraceList(fieldsOf(record.event).entries);
      const isOurs = applied && known !== undefined && applied.items.some((each) => fieldsOf(each).index === known);
      return isOurs && write.stages.get('committed') === actor ? [['applied', ' to its store']] : [];
    }
    if (record.type !== 'transition' || !log) return [];
    const list = readTraceList(record.changed[log.field]);
    const first = (list?.hidden ?? 0) + (log.first ?? 1);
    // A trace has only the end of a long log. An entry before that part stays known.
    if (list && (known === undefined || known >= first)) {
      const old = Number(write.before[record.node]?.actors[actor]?.context[committed] ?? 0);
      const place = list.items.map(fieldsOf).findIndex((entry, at) => {
        if (first + at <= old || entry[number] !== write.number) return false;
        if (write.client !== undefined) return entry[client] === write.client;
        return Object.values(entry).some((part) => Object.values(fieldsOf(part)).includes(write.key));
      });
      if (place < 0) write.entries.delete(actor);
      else write.entries.set(actor, first + place);
    }
    const entry = write.entries.get(actor);
    const states = stateKeys(this.#trace.state(index));
    if (entry === undefined || !health?.states.some((state) => isInState(states, state))) return [];
    const progress = quorums?.find(({ state }) => state !== undefined && isInState(states, state))?.field ?? '';
    const followers = Object.entries(fieldsOf(record.changed[progress]))
      .flatMap(([follower, last]) => (Number(last) >= entry ? nodeOf(follower as Address) : []))
      .sort(byName);
    const reached: [Stage, string][] = [];
    if (entry !== known) reached.push(['appended', ` as entry ${entry}`]);
    if (followers.length > 0) reached.push(['replicated', `, first to ${joinWithAnd(followers)}`]);
    if (Number(record.changed[committed]) >= entry) reached.push(['committed', ': a majority has it']);
    return reached;
  }
}
