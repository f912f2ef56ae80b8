import { HistoryJudge, type HistoryVerdict } from '@synod/checker/internal/history';
import { memberInput, type PropertyJudge, type RunVerdict } from '@synod/cluster/launcher/protocol';
import { type NodeView, nodeOf, type Property, type Protocol, type SimulationConfiguration } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import { plainJson, type RecordedLine } from '@synod/protocol/internal/trace';
import { evaluateWithoutNetwork, LINEARIZABILITY, type Roles } from '@synod/protocol/internal/verify';
import { PropertyMonitor } from '@synod/simulator/internal';
import { describeError } from '@synod/statechart/internal';
import { MemberReplay } from '@synod/validator/internal';
import { OperationLog } from './operation-log.ts';

/** A member's new view. `where` names its cause, as in `when a@n1 received Vote, …`. */
interface Change {
  readonly member: number;
  readonly view: NodeView;
  readonly isStep: boolean;
  readonly where: string;
}

type Outcome = Pick<RunVerdict, 'verdict' | 'message' | 'isNotJudged'>;

const ENDLESS = 'a real run has no end by which it must have come true';
const WHY_NOT_JUDGED: Partial<Record<Property['kind'], string>> = {
  eventually: ENDLESS,
  leadsTo: ENDLESS,
  deadlock: 'a real run cannot tell that nothing more will happen',
};

export const notJudged = (why: string) =>
  ({ verdict: 'open', isNotJudged: true, message: `Not judged: ${why}.` }) as const;
const HOLDS = { verdict: 'holds', message: 'Holds so far.' } as const;
const NOT_REACHED = { verdict: 'open', message: 'Not reached so far.' } as const;

/**
 * Judges the properties of a simulation in a real run. It gets the steps of all nodes in the order in which they
 * happened, and evaluates the properties after each one, as the simulator does. The same order gives the history.
 */
export class RunJudge implements PropertyJudge {
  readonly #replays: readonly MemberReplay[];
  readonly #verdicts = new Map<Property, RunVerdict>();
  /** The properties that a real run can judge, until they are violated or reached. */
  readonly #undecided = new Set<Property>();
  readonly #others: readonly RunVerdict[];
  /** The first view of each member, and the later changes that wait until all members have one. */
  readonly #first = new Map<number, NodeView>();
  readonly #waiting: Change[] = [];
  #log = new OperationLog();
  readonly #history: HistoryJudge | undefined;
  #historyVerdict: HistoryVerdict | undefined;
  #monitor: PropertyMonitor | undefined;
  #where = 'at the start';
  #changed: RunVerdict[] = [];

  constructor(roles: Roles, configuration: SimulationConfiguration) {
    this.#replays = configuration.members.map((member) => new MemberReplay(member, roles[member.role] as Protocol));
    this.#others = checksOfSimulatorOnly(configuration);
    this.#history = configuration.object && new HistoryJudge(configuration.object);
    this.#historyVerdict = this.#history?.judge();
    for (const property of configuration.properties) {
      const why = WHY_NOT_JUDGED[property.kind];
      if (!why) this.#undecided.add(property);
      this.#set(property, notJudged(why ?? 'some members have not started yet'));
    }
    this.#changed = [];
  }

  get properties(): readonly RunVerdict[] {
    return [...this.#verdicts.values(), ...this.#others, ...this.#linearizability];
  }

  next(record: RecordedLine): readonly RunVerdict[] {
    if (this.#undecided.size === 0 && !this.#isHistoryOpen) return [];
    try {
      if (record.type === 'emit') return this.#emitted(record);
      for (const change of this.#changesOf(record)) this.#take(change);
    } catch (error) {
      return this.giveUp(describeError(error));
    }
    return this.#changed.splice(0);
  }

  judgeHistory(): readonly RunVerdict[] {
    for (const { client, event } of this.#log.take()) this.#history?.add(client, event);
    const before = this.#historyVerdict;
    this.#historyVerdict = this.#history?.judge();
    return this.#historyVerdict === before ? [] : this.#linearizability;
  }

  giveUp(why: string): readonly RunVerdict[] {
    for (const property of this.#undecided) this.#decide(property, notJudged(why));
    return [...this.#changed.splice(0), ...this.#giveUpHistory(why)];
  }

  get #isHistoryOpen(): boolean {
    return this.#history?.isOver === false;
  }

  get #linearizability(): RunVerdict[] {
    const verdict = this.#historyVerdict;
    return verdict ? [{ ...LINEARIZABILITY, ...verdict, message: String(plainJson(verdict.message, {})) }] : [];
  }

  #emitted({ actor, event, hidden }: Extract<RecordedLine, { type: 'emit' }>): readonly RunVerdict[] {
    if (!hidden) {
      this.#log.emitted(actor, event);
      return [];
    }
    // A verdict would quote the secret.
    this.#log = new OperationLog();
    return this.#giveUpHistory(`the trace of ${actor} hides ${hidden.join(', ')}`);
  }

  #giveUpHistory(why: string): readonly RunVerdict[] {
    for (const { client, event } of this.#log.take()) this.#history?.add(client, event);
    this.#history?.giveUp(why);
    return this.judgeHistory();
  }

  /** A record without an actor concerns all members of its node. */
  #changesOf(record: RecordedLine): Change[] {
    const actor = 'actor' in record ? record.actor : undefined;
    const restarts = record.type === 'spawn' ? Number(record.input?.restarts) : 0;
    return this.#replays.flatMap((replay, member) => {
      const { address } = replay.member;
      if (actor === undefined ? nodeOf(address) !== record.node : address !== actor) return [];
      const view = replay.next(record, memberInput(replay.member, restarts));
      if (!view) return [];
      if (record.type !== 'transition') this.#log.lose(address);
      if (view.up && this.#isHistoryOpen) this.#log.stepped(address, record.at, replay.emits);
      const isStep = record.type === 'transition';
      const what = isStep ? `received ${record.event}` : view.up ? 'started' : 'crashed';
      const when = `${(record.at / 1_000).toFixed(3)} s after the members started`;
      return [{ member, view, isStep, where: `when ${address} ${what}, ${when}` }];
    });
  }

  #take(change: Change): void {
    if (this.#monitor) {
      this.#where = change.where;
      return this.#monitor.update(change.member, change.view, change.isStep);
    }
    if (this.#first.has(change.member)) this.#waiting.push(change);
    else this.#first.set(change.member, change.view);
    if (this.#first.size < this.#replays.length) return;
    for (const property of this.#undecided) this.#set(property, property.kind === 'sometimes' ? NOT_REACHED : HOLDS);
    const views = this.#replays.map((_, member) => this.#first.get(member) as NodeView);
    // The monitor only decides when to evaluate a property; `#evaluate` notes the results.
    const watched = [...this.#undecided].map((property) => ({
      ...property,
      holds: (...given: never[]) => this.#evaluate(property, given),
    }));
    this.#monitor = new PropertyMonitor(views, watched as Property[], () => {});
    this.#monitor.check();
    for (const each of this.#waiting.splice(0)) this.#take(each);
  }

  #evaluate(property: Property, given: readonly unknown[]): boolean {
    if (!this.#undecided.has(property)) return true;
    const call = (method: unknown, network?: NetworkView) =>
      Reflect.apply(method as () => unknown, property, property.kind === 'step' ? given : [given[0], network]);
    let holds: boolean | undefined;
    try {
      holds = evaluateWithoutNetwork(property.name, (network) => call(property.holds, network) as boolean);
    } catch (error) {
      this.#decide(property, notJudged(describeError(error).replace(/\.$/, '')));
      return true;
    }
    if (holds === undefined) this.#decide(property, notJudged('it reads the network, which a real run cannot see'));
    else if (property.kind === 'sometimes') {
      if (holds) this.#decide(property, { verdict: 'holds', message: `Reached ${this.#where}.` });
    } else if (!holds) {
      const message = [`Violated ${this.#where}.`, summaryOf(() => property.evidence && call(property.evidence))];
      this.#decide(property, { verdict: 'violated', message: message.filter(Boolean).join(' ') });
    }
    return holds ?? true;
  }

  #decide(property: Property, result: Outcome): void {
    this.#undecided.delete(property);
    this.#set(property, result);
  }

  #set(property: Property, { message, ...outcome }: Outcome): void {
    const { name, kind, source, about } = property;
    // The message may quote a context, so it passes the filter for credentials.
    const judged = { name, kind, source, ...(about && { about }), ...outcome, message: String(plainJson(message, {})) };
    this.#verdicts.set(property, judged);
    this.#changed.push(judged);
  }
}

/** The summary of a property's evidence. It has none if it fails, as it does when it reads the network. */
function summaryOf(evidence: () => unknown): string | undefined {
  try {
    const found = evidence() as string | { readonly summary: string } | undefined;
    return typeof found === 'object' ? found.summary : found;
  } catch {
    return undefined;
  }
}

/** The checks of a simulation that no real run can judge. */
export function checksOfSimulatorOnly({ oracles = [], progress, majority }: SimulationConfiguration) {
  const named = (name: string, kind: RunVerdict['kind'], why: string) => ({ name, kind, ...notJudged(why) });
  return [
    ...oracles.map(({ name }) => named(name, 'step', 'an oracle needs the step numbers of the simulator')),
    ...[progress, majority].flatMap((each) =>
      each ? [named(each.about, 'progress', 'it needs the simulator to control faults and time')] : [],
    ),
  ];
}
