import type { LogView, RequestView } from '@synod/statechart/internal';
import { TraceScan } from '../../../src/model/store/scan.ts';
import type { TraceStore } from '../../../src/model/store/trace-store.ts';
import type { SystemState } from '../../../src/model/system/state.ts';

type Fields = Readonly<Record<string, unknown>>;

export interface RequestDeclaration {
  readonly request: RequestView;
  readonly log: LogView;
}

/**
 * One attempt to send a command. `number` is the sequence number of the first command in the message, which the reply
 * refers to.
 */
export interface CommandAttempt {
  readonly send: number;
  readonly number: unknown;
}

/** A client command addressed to one replica group. */
export interface TracedCommand {
  /** The name that the actors of the group share. */
  readonly group: string;
  readonly attempts: CommandAttempt[];
  /** The record in which each actor applied the command. */
  readonly applied: Map<string, number>;
  name: string;
  /** The command's log index. */
  index?: number;
  /** The id of the transaction that the command belongs to. */
  transaction?: string;
  steps: readonly string[];
}

const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});
const textOf = (value: unknown) => (typeof value === 'string' ? value : undefined);
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const replicaGroupOf = (actor: string): string => actor.split(/@(?!.*@)/)[0] as string;

/** The first valid `chart.view.request` and its `log` declaration, as JSON. Empty if no actor has both. */
export function requestDeclarationJson(system: SystemState): string {
  for (const { actors } of Object.values(system))
    for (const { chart } of Object.values(actors)) {
      const { request, log } = chart.view ?? {};
      if (request?.commands && request.status && log) return JSON.stringify({ request, log });
    }
  return '';
}

/** A short name for a command: its type and its next string field, such as a key. */
const nameOf = (command: unknown): string =>
  (typeof command === 'object'
    ? Object.values(fieldsOf(command)).filter(textOf).slice(0, 2).join(' ')
    : String(command)) || 'command';

/** Groups records into commands, and commands into requests. Records of different nodes may arrive in any order. */
export class RequestIndex extends TraceScan {
  readonly declared: RequestDeclaration;
  /** The first command of each request, in order. */
  requests: TracedCommand[] = [];
  readonly #commands = new Map<string, TracedCommand>();
  readonly #parts = new Map<string, Set<TracedCommand>>();
  /** The indexes of the replies' `send` records. */
  readonly #answers = new Map<string, number[]>();
  #first = 0;

  constructor(trace: TraceStore, declared: RequestDeclaration) {
    super(trace);
    this.declared = declared;
  }

  /** Returns a request's first command, then the other commands of its transaction in the order sent. */
  partsOf(request: TracedCommand): TracedCommand[] {
    const others = [...(this.#parts.get(request.transaction ?? '') ?? [])].filter((each) => each !== request);
    const sent = others.filter(({ attempts }) => attempts.length > 0);
    return [request, ...sent.sort((a, b) => this.trace.at(firstSendOf(a)) - this.trace.at(firstSendOf(b)))];
  }

  /** The record indexes of the replies to an attempt. */
  answersTo({ send, number }: CommandAttempt): readonly number[] {
    return this.#answers.get(`${this.trace.other(send)} ${this.trace.actor(send)} ${number}`) ?? [];
  }

  protected visit(index: number): void {
    const { trace } = this;
    const { commands, applied, number, status } = this.declared.request;
    const kind = trace.kind(index);
    const label = trace.label(index);
    if (kind !== 'send' && !(kind === 'emit' && label === applied)) return;
    if (kind === 'send' && !Object.hasOwn(commands, label) && !listOf(this.declared.request.answers).includes(label))
      return;
    const record = trace.peekRecord(index);
    if (record.type === 'emit')
      for (const each of listOf(fieldsOf(record.event).entries)) this.#applied(index, fieldsOf(each));
    if (record.type !== 'send') return;
    const message = fieldsOf(record.message);
    if (!(status.field in message)) return this.#sent(index, message, message[commands[label] ?? '']);
    const key = `${record.from} ${record.to} ${message[number]}`;
    this.#answers.set(key, [...(this.#answers.get(key) ?? []), index]);
  }

  #sent(send: number, message: Fields, carried: unknown): void {
    const { request } = this.declared;
    const number = message[request.number];
    // If the message has no client session id, the sender's address identifies the client.
    const client = message[request.client] || this.trace.actor(send);
    // Traces truncate long lists and append a marker string.
    const given = Array.isArray(carried) ? carried.filter((each) => each !== '… more') : [carried];
    for (const [offset, each] of given.entries()) {
      const command = this.#command(replicaGroupOf(this.trace.other(send)), client, Number(number) + offset);
      if (command.attempts.push({ send, number }) > 1) continue;
      command.name = nameOf(each);
      if (!this.#join(command, fieldsOf(each))) this.requests.push(command);
    }
  }

  #applied(record: number, { index, entry, response }: Fields): void {
    const { request } = this.declared;
    const { [request.client]: client, [request.number]: number } = fieldsOf(entry);
    if (client === undefined || typeof index !== 'number') return;
    const actor = this.trace.actor(record);
    const command = this.#command(replicaGroupOf(actor), client, number);
    // An actor that restarts applies its log again.
    if (!command.applied.has(actor)) command.applied.set(actor, record);
    command.index = index;
    if (this.#join(command, fieldsOf(response)))
      command.steps = listOf(fieldsOf(response)[request.transaction?.steps ?? '']).map(String);
  }

  /** Adds a command to the transaction whose id is in `fields`. Returns false if they have no transaction id. */
  #join(command: TracedCommand, fields: Fields): boolean {
    const id = textOf(fields[this.declared.request.transaction?.id ?? '']);
    if (id === undefined) return false;
    command.transaction = id;
    this.#parts.set(id, (this.#parts.get(id) ?? new Set()).add(command));
    return true;
  }

  #command(group: string, client: unknown, number: unknown): TracedCommand {
    const key = `${group} ${client} ${number}`;
    const command: TracedCommand = this.#commands.get(key) ?? {
      group,
      attempts: [],
      applied: new Map(),
      name: '',
      steps: [],
    };
    this.#commands.set(key, command);
    return command;
  }

  protected override forget(): void {
    const { first } = this.trace;
    if (first === this.#first) return;
    this.#first = first;
    const isKept = ({ attempts, applied }: TracedCommand) =>
      [...attempts.map(({ send }) => send), ...applied.values()].every((each) => each >= first);
    this.requests = this.requests.filter(isKept);
    for (const [key, command] of this.#commands) if (!isKept(command)) this.#commands.delete(key);
    for (const [id, parts] of this.#parts) if (![...parts].every(isKept)) this.#parts.delete(id);
    for (const [key, [oldest = 0]] of this.#answers) if (oldest < first) this.#answers.delete(key);
  }
}

/** The record in which a command was first sent. */
export const firstSendOf = ({ attempts }: TracedCommand): number => attempts[0]?.send ?? 0;
