import { HistoryJudge, type HistoryJudgeLimits } from '@synod/checker/internal/history';
import type { RunVerdict } from '@synod/cluster/launcher/protocol';
import type { Address, SequentialObject, SimulationConfiguration, Specification, TraceRecord } from '@synod/protocol';
import { plainJson } from '@synod/protocol/internal/trace';
import { LINEARIZABILITY } from '@synod/protocol/internal/verify';
import { describeError } from '@synod/statechart/internal';
import type { TraceVerdict } from '@synod/validator';
import { MemberReplay } from '@synod/validator/internal';
import { OperationLog } from '../run/operation-log.ts';

const LIMITS: HistoryJudgeLimits = { maxOperations: 200_000, maxSeconds: 30 };

/** The history in the recordings of one `synod run` or `synod sim`, whose nodes share a clock. */
export class RecordedHistory {
  readonly #judge: HistoryJudge;
  readonly #replays = new Map<Address, MemberReplay>();
  readonly #unseen: Set<Address>;
  readonly #log = new OperationLog();
  #problem: string | undefined;

  constructor({ roles }: Specification, { members }: SimulationConfiguration, object: SequentialObject) {
    this.#judge = new HistoryJudge(object, LIMITS);
    for (const member of members) {
      const protocol = roles[member.role];
      if (protocol) this.#replays.set(member.address, new MemberReplay(member, protocol));
    }
    this.#unseen = new Set(members.map(({ address }) => address));
  }

  /** Takes the next record of any node. `opaque` lists the values that the file could not store. */
  next(record: TraceRecord, opaque: readonly string[]): void {
    const replay = 'actor' in record && record.actor && this.#replays.get(record.actor);
    if (!replay || this.#problem) return;
    const { address } = replay.member;
    try {
      if (record.type === 'spawn') {
        this.#unseen.delete(address);
        this.#log.lose(address);
      }
      if (record.type === 'emit') this.#log.emitted(address, record.event);
      if (replay.apply({ record, opaque }, record.type === 'spawn' ? record.input : undefined)?.up)
        this.#log.stepped(address, record.at, replay.emits);
      if (this.#log.length > 2 * LIMITS.maxOperations)
        this.#problem = `the history has more than ${LIMITS.maxOperations.toLocaleString('en-US')} operations`;
    } catch (error) {
      this.#problem = describeError(error);
    }
  }

  /** Judges the history, if the validation has shown that it lacks no operation that had an effect. */
  verdict({ misfit, summary }: TraceVerdict, complete: boolean): RunVerdict {
    const [unseen] = this.#unseen;
    const problem = [
      misfit && 'the machines do not allow the run',
      !complete && 'the validation was interrupted',
      unseen && `the trace of ${unseen} is missing`,
      this.#problem,
      summary.notJudged.length > 0 && 'parts of the run were not checked',
    ].find(Boolean);
    if (problem) this.#judge.giveUp(problem);
    for (const address of this.#replays.keys()) this.#log.lose(address);
    const entries = this.#log.take().sort((a, b) => a.at - b.at);
    for (const { client, event } of entries) this.#judge.add(client, event);
    const verdict = this.#judge.judge();
    return { ...LINEARIZABILITY, ...verdict, message: String(plainJson(verdict.message, {})) };
  }
}
