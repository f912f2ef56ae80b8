import type { TraceRecord } from '@synod/protocol';
import { splitAxisTimePrefix } from './lines.ts';
import { applyRecords, emptySystem, type SystemState } from './state.ts';

const INTERNAL_ADDRESS = /^([\w-]+)\.(?:owner|requests|store|rows)@/;

/** Only lines that match need to be parsed. Notes tell when a node connects or disconnects. */
const RELEVANT_LINE = /\.(?:owner|requests|store|rows)@|"type":"note"/;

/** The system sends the replies of `NAME.requests`, so their records do not name that actor. */
const REPLY_LINE = /"from":"system@[^"]*","to":"[^"]*","message":(?:\{"type":)?"(?:Answer|Refusal)"/;

const LIFE_CYCLE: readonly TraceRecord['type'][] = ['spawn', 'stop', 'crash', 'restart', 'note'];

/** Finds the entity types of a live system by their internal actors, and removes these actors from its trace. */
export class InternalActors {
  /** Has the phases of the internal actors, and none of their steps. */
  #system = emptySystem;
  readonly types = new Set<string>();
  /** The names before the dot of actors that looked internal, but belonged to no known entity type. */
  readonly #passed = new Set<string>();

  /** Each entity type, with the connected nodes that now host it. */
  get hosts(): Map<string, string[]> {
    const found = new Map([...this.types].map((name): [string, string[]] => [name, []]));
    if (found.size > 0)
      for (const { name, node, phase } of this.#owners()) if (phase === 'running') found.get(name)?.push(node);
    return found;
  }

  /** Whether an internal actor has passed before its entity type was known. A store starts before the other actors. */
  get hasLeaked(): boolean {
    return [...this.types].some((name) => this.#passed.has(name));
  }

  /** Call it before a trace is read from its beginning. */
  restart(): void {
    if (!this.hasLeaked) this.types.clear();
    this.#passed.clear();
  }

  /** Continues from this state, and returns it without internal actors. */
  filterSystem(system: SystemState): SystemState {
    this.#learn(system);
    const nodes = Object.values(system).map((node) => {
      const actors = Object.entries(node.actors).filter(([address]) => !this.#hides(address));
      return [node.node, { ...node, actors: Object.fromEntries(actors) }];
    });
    return Object.assign(Object.create(null), Object.fromEntries(nodes));
  }

  /** Reads lines that the server has validated, and returns those that concern no internal actor. Notes stay. */
  filterLines(lines: readonly string[]): readonly string[] {
    const records = lines.map((line) =>
      RELEVANT_LINE.test(line) ? (JSON.parse(splitAxisTimePrefix(line).json) as TraceRecord) : undefined,
    );
    const changes = records.flatMap((record) => (record && LIFE_CYCLE.includes(record.type) ? record : []));
    if (changes.length > 0) this.#learn(applyRecords(this.#system, changes));
    return lines.filter((line, at) => {
      if (this.types.size > 0 && REPLY_LINE.test(line)) return false;
      const record = records[at];
      if (!record || record.type === 'note') return true;
      const { actor, from, to } = record as Partial<Record<'actor' | 'from' | 'to', string>>;
      return !(actor ? [actor] : [from, to]).some((address) => this.#hides(address));
    });
  }

  #hides(address: unknown): boolean {
    const name = typeof address === 'string' && INTERNAL_ADDRESS.exec(address)?.[1];
    if (!name) return false;
    if (!this.types.has(name)) this.#passed.add(name);
    return this.types.has(name);
  }

  #learn(system: SystemState): void {
    this.#system = system;
    for (const { name } of this.#owners()) this.types.add(name);
  }

  *#owners() {
    for (const { node, actors } of Object.values(this.#system))
      for (const { address, context, phase } of Object.values(actors)) {
        const name = 'shards' in context && /^([\w-]+)\.owner@/.exec(address)?.[1];
        if (name) yield { name, node, phase };
      }
  }
}
