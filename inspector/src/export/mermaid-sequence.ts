import { SynodError, type TraceRecord } from '@synod/protocol';
import { describeFault, describeState, truncateText } from '@synod/protocol/internal/trace';
import { checkOptions } from '@synod/statechart/internal';
import { NODE_UP } from '../model/system/state.ts';
import { escapeMermaidText, MermaidIds } from './mermaid-text.ts';
import { eventName, eventWithFields, lostMessageText } from './text.ts';

export interface SequenceOptions {
  /** A participant for each actor (default), or one for each node. */
  readonly by?: 'actor' | 'node';
  /** Maximum length of the diagram. Default: 50,000 characters, Mermaid's default `maxTextSize`. */
  readonly characters?: number;
}

/** Maximum label length that fits beside an arrow. */
const LABEL = 80;
const MOST = 50_000;

/**
 * Exports a trace as a Mermaid sequence diagram. A message is an arrow at the time it was processed, or `-x` if lost.
 * State changes, timers, requests, crashes and emitted events are notes.
 * @throws SynodError `EXPORT_TOO_LONG`, with the number of records that fit.
 */
export function mermaidSequence(records: Iterable<TraceRecord>, options: SequenceOptions = {}): string {
  checkOptions('mermaidSequence', options, 'by characters');
  const { by = 'actor', characters = MOST } = options;
  const diagram = new Sequence(by);
  let count = 0;
  for (const record of records) {
    diagram.add(record);
    if (diagram.length > characters) throw tooLong(characters, count);
    count++;
  }
  return diagram.text();
}

const tooLong = (characters: number, fits: number): SynodError =>
  new SynodError(
    'EXPORT_TOO_LONG',
    `The sequence diagram would be longer than the ${characters} characters that Mermaid draws. Only the first ${fits} records fit. Select fewer records by range, actor or node.`,
    { details: { characters, fits } },
  );

class Sequence {
  readonly #by: 'actor' | 'node';
  readonly #participants: string[] = [];
  readonly #names = new MermaidIds();
  readonly #body: string[] = [];
  readonly #states = new Map<string, string>();
  #length = 'sequenceDiagram'.length;

  constructor(by: 'actor' | 'node') {
    this.#by = by;
  }

  /** The diagram's current length in characters. */
  get length(): number {
    return this.#length;
  }

  text(): string {
    return ['sequenceDiagram', ...this.#participants, ...this.#body].join('\n');
  }

  add(record: TraceRecord): void {
    switch (record.type) {
      case 'spawn':
        this.#states.set(record.actor, describeState(record.state));
        return this.#note(
          record.actor,
          `${record.recovered ? 'recovers' : 'starts'} as ${describeState(record.state)}`,
        );
      case 'receive':
        if (record.from !== undefined && record.id !== undefined)
          return this.#arrow('->>', record.from, record.actor, eventWithFields(record.event));
        return this.#note(record.actor, eventWithFields(withoutTime(record.event)));
      case 'transition':
        return this.#transition(record.actor, describeState(record.state));
      case 'drop':
        if (record.from !== undefined && record.to !== undefined)
          return this.#arrow('-x', record.from, record.to, `${eventName(record.message ?? '?')} (${record.reason})`);
        return this.#ofNode(record.node, lostMessageText(record));
      case 'emit':
        return this.#note(record.actor, `emits ${eventWithFields(record.event)}`);
      case 'crash': {
        const text = `crashes${record.reason ? `, ${record.reason}` : ''}`;
        return record.actor === undefined ? this.#ofNode(record.node, text) : this.#note(record.actor, text);
      }
      case 'restart':
        return this.#note(record.actor, 'restarts');
      case 'stop':
        return this.#note(record.actor, 'stops');
      case 'fault':
        return this.#ofNode(record.node, describeFault(record));
      case 'note':
        if (record.code === NODE_UP) return;
        return record.actor === undefined
          ? this.#ofNode(record.node, record.text)
          : this.#note(record.actor, record.text);
      default:
        // Timers and messages are drawn at their `receive` record.
        return;
    }
  }

  #transition(actor: string, state: string): void {
    if (this.#states.get(actor) === state) return;
    this.#states.set(actor, state);
    this.#note(actor, state);
  }

  #arrow(kind: '->>' | '-x', from: string, to: string, text: string): void {
    this.#push(`  ${this.#participant(from)}${kind}${this.#participant(to)}: ${labelOf(text)}`);
  }

  #note(actor: string, text: string): void {
    this.#push(`  Note over ${this.#participant(actor)}: ${labelOf(text)}`);
  }

  /** Adds a note about a whole node over each of its actors, or over the node if it has none. */
  #ofNode(node: string, text: string): void {
    const actors = [...this.#states.keys()].filter((actor) => nodeOfAddress(actor) === node);
    const over = this.#by === 'node' || actors.length === 0 ? [node] : actors;
    for (const each of over) this.#note(each, text);
  }

  #participant(address: string): string {
    const shown = this.#by === 'node' ? nodeOfAddress(address) : address;
    const before = this.#names.size;
    const name = this.#names.of(shown);
    if (this.#names.size > before) {
      const line = `  participant ${name} as ${escapeMermaidText(shown)}`;
      this.#participants.push(line);
      this.#length += line.length + 1;
    }
    return name;
  }

  #push(line: string): void {
    this.#body.push(line);
    this.#length += line.length + 1;
  }
}

const labelOf = (text: string): string => escapeMermaidText(truncateText(text, LABEL));

const nodeOfAddress = (address: string): string => address.slice(address.lastIndexOf('@') + 1);

/** Strips the fields from XState's built-in events, such as timers. */
const withoutTime = (event: { readonly type: string }): { readonly type: string } =>
  eventName(event.type) === event.type ? event : { type: event.type };
