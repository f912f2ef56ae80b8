import type { TraceStore } from '../../../src/model/store/trace-store.ts';
import { firstSendOf, type RequestIndex, replicaGroupOf, type TracedCommand } from './request-index.ts';

export const REQUEST_STAGES = [
  'client',
  'routing',
  'leader',
  'log',
  'quorum',
  'commit',
  'state machine',
  'response',
] as const;

/** A stage that a command has passed, and the record that shows it. */
export interface PassedStage {
  readonly stage: (typeof REQUEST_STAGES)[number];
  readonly record: number;
  readonly at: number;
  readonly text: string;
}

/** The number of extra records searched around a command, since nodes report with different delays. */
const MARGIN = 2_000;
const MAX_RECORDS = 50_000;

const nodeOf = (actor: string): string => actor.slice(actor.lastIndexOf('@') + 1);

/**
 * A command's attempts up to the successful one, and that attempt's reply. If none succeeded before `cursor`, returns
 * all attempts so far.
 */
function endOf(index: RequestIndex, command: TracedCommand, cursor: number) {
  const { trace, declared } = index;
  const { field, ok } = declared.request.status;
  const attempts = command.attempts.filter(({ send }) => send < cursor);
  const isGood = (answer: number) => {
    const record = trace.peekRecord(answer);
    return answer < cursor && record.type === 'send' && Reflect.get(record.message, field) === ok;
  };
  // If attempts share a sender address, a reply belongs to the latest attempt before it.
  for (const [number, attempt] of [...attempts.entries()].reverse()) {
    const answer = index.answersTo(attempt).find(isGood);
    if (answer !== undefined && (number === 0 || trace.at(answer) >= trace.at(attempt.send)))
      return { attempts: attempts.slice(0, number + 1), answer };
  }
  return { attempts, answer: undefined };
}

/** The record in which a message arrived, if it did before `cursor`. */
function arrivalOf(trace: TraceStore, send: number | undefined, cursor: number): number | undefined {
  const link = send === undefined ? -1 : trace.link(send);
  return link >= trace.first && link < cursor && trace.kind(link) === 'deliver' ? link : undefined;
}

/** The time until all of a request's commands were answered; undefined while any is pending. */
export function requestDuration(index: RequestIndex, request: TracedCommand, cursor: number): number | undefined {
  const { trace } = index;
  let end = 0;
  for (const part of index.partsOf(request).filter((each) => firstSendOf(each) < cursor)) {
    const { answer } = endOf(index, part, cursor);
    if (answer === undefined) return undefined;
    end = Math.max(end, trace.at(arrivalOf(trace, answer, cursor) ?? answer));
  }
  return Math.max(0, end - trace.at(firstSendOf(request)));
}

/** Finds the records in which each replica persisted an entry, and in which `leader` committed it. */
function replicationOf(
  { trace, declared }: RequestIndex,
  { group, index = 0 }: TracedCommand,
  leader: string,
  from: number,
  to: number,
) {
  const { log, request } = declared;
  const place = index - (log.first ?? 1);
  const written = new Map<string, number>();
  let committed: number | undefined;
  for (let at = Math.max(trace.first, from); at < Math.min(to, from + MAX_RECORDS); at++) {
    const kind = trace.kind(at);
    if (kind !== 'durable' && (kind !== 'transition' || committed !== undefined)) continue;
    const actor = trace.actor(at);
    if (kind === 'durable' ? replicaGroupOf(actor) !== group || written.has(actor) : actor !== leader) continue;
    const record = trace.peekRecord(at);
    if (record.type === 'transition' && Number(record.changed[request.committed]) >= index) committed = at;
    if (record.type !== 'durable') continue;
    const { from: first = 0, count = 0 } = record.fields.find(({ field }) => field === log.field) ?? {};
    if (first <= place && place < first + count) written.set(actor, at);
  }
  return { written, committed };
}

/** The stages that a command has completed by record `cursor`. A read skips those between `leader` and `response`. */
export function passedStages(index: RequestIndex, command: TracedCommand, cursor: number): PassedStage[] {
  const { trace } = index;
  const { attempts, answer } = endOf(index, command, cursor);
  const begin = firstSendOf(command);
  const last = attempts.at(-1)?.send ?? firstSendOf(command);
  const client = nodeOf(trace.actor(begin));
  const leader = trace.other(last);
  const stages: PassedStage[] = [];
  const pass = (stage: PassedStage['stage'], record: number | undefined, text: string) => {
    if (record !== undefined && record < cursor) stages.push({ stage, record, at: trace.at(record), text });
  };
  const before = [...new Set(attempts.slice(0, -1).map(({ send }) => nodeOf(trace.other(send))))];
  pass('client', begin, `${client} asks for ${command.name}`);
  pass(
    'routing',
    last,
    `sent to ${leader}${before.length > 0 ? `, on attempt ${attempts.length} after ${before.join(', ')}` : ''}`,
  );
  pass('leader', arrivalOf(trace, last, cursor), `${nodeOf(leader)} receives it`);
  const applied = command.applied.get(leader);
  if (applied !== undefined) {
    const { written, committed } = replicationOf(
      index,
      command,
      leader,
      begin - MARGIN,
      Math.min(cursor, applied + MARGIN),
    );
    const entry = `entry ${command.index}`;
    const followers = [...written]
      .filter(([actor]) => actor !== leader)
      .sort(([, a], [, b]) => trace.at(a) - trace.at(b));
    const inTime = followers.filter(([, record], at) => at === 0 || trace.at(record) <= trace.at(committed ?? applied));
    const names = inTime.map(([actor]) => nodeOf(actor)).join(', ');
    pass('log', written.get(leader), `${entry} is on the disk of ${nodeOf(leader)}`);
    pass('quorum', inTime.at(-1)?.[1], `${names} ${inTime.length === 1 ? 'has' : 'have'} it on disk too`);
    pass('commit', committed, `${nodeOf(leader)} commits ${entry}`);
    pass(
      'state machine',
      applied,
      `${nodeOf(leader)} applies it${command.steps.length > 0 ? `: ${command.steps.join(', ')}` : ''}`,
    );
  }
  const arrival = arrivalOf(trace, answer, cursor);
  pass(
    'response',
    arrival ?? answer,
    arrival === undefined ? `${nodeOf(leader)} answers` : `${nodeOf(trace.actor(last))} has the answer`,
  );
  return stages;
}
