import type { TraceEvent } from '@synod/protocol/internal/trace';
import type { AnyActor } from 'xstate';
import { HeldSecrets, type Holding } from './held-secrets.ts';
import { WHOLE } from './omitted-secrets.ts';
import { limitsOf, policyOf, type RecordingOptions } from './options.ts';
import { GETTER, ownValue, readable } from './quiet-reads.ts';
import { RecentSecrets } from './recent-secrets.ts';
import { type NoteSecret, RecordSecrets, secretTextsOf } from './record-secrets.ts';
import type { SecretSet } from './secret-set.ts';
import { ValueEncoder } from './value-encoder.ts';
import { leavesOf } from './value-leaves.ts';

const MAX_OBJECTS = 20_000;

/** A value that an actor holds, with the object that has it under the last key of `path`. */
interface Source {
  readonly path: readonly string[];
  readonly holder: object;
  readonly value: unknown;
}

interface ActorSecrets {
  readonly held: HeldSecrets;
  /** The holdings that were not read whole. Few records need that, so it waits for the first of them. */
  readonly unread: Map<Holding, Source>;
  /** The latest value of each field. A field's siblings can make it secret. */
  readonly context: Record<string, unknown>;
}

/** The name of a holding: `context.password`, `event` or `input`. */
const nameOf = ([root = '', field]: readonly string[]): string => (root === 'context' ? `context.${field}` : root);

/**
 * The secret values that an app's encoders have seen. A value counts for an actor and those below it while that actor
 * holds it, and a long one for the whole app while it is recent.
 */
export class SeenSecrets {
  readonly #recent = new RecentSecrets();
  readonly #actors = new WeakMap<AnyActor, ActorSecrets>();

  /** Notes the values that a record gives to its actor. */
  receive(record: TraceEvent, actor: AnyActor, options: RecordingOptions): void {
    if (record.type === 'spawn') this.#begin(actor, record.context, options);
    if (record.type === 'transition') this.#holdFields(this.#of(actor, options), record.changed, options);
    if (record.type === 'crash') {
      // A step that throws reports no changes, but it may have changed the context in place.
      this.#holdFields(this.#of(actor, options), actor.getSnapshot()?.context, options);
    }
    if (record.type !== 'receive') return;
    const own = this.#of(actor, options);
    const { event } = record;
    hold(own, { path: ['event'], holder: { event }, value: event });
    for (const holding of own.held.release()) own.unread.delete(holding);
  }

  /** The secrets for a record of an actor. `step` has those of the step. See `RecordSecrets` for `isStrict`. */
  forRecord(actor: AnyActor | undefined, step: SecretSet, options: RecordingOptions, isStrict = false): RecordSecrets {
    const holders: HeldSecrets[] = [];
    for (let each = actor; each; each = each.options?.parent as AnyActor | undefined) {
      const own = this.#of(each, options);
      if (isStrict) for (const [holding, source] of own.unread) this.#read(own, holding, source, options);
      holders.push(own.held);
    }
    return new RecordSecrets(this.#recent, step, holders, isStrict);
  }

  /** Returns the function that notes what the encoders of a record hide. */
  noterOf({ type }: TraceEvent, actor: AnyActor | undefined, step: SecretSet): NoteSecret {
    const held = actor && this.#actors.get(actor)?.held;
    const recent = this.#recent;
    return (value, path) => {
      const holding = path[0] === 'context' || type === 'receive' ? held?.named(nameOf(path)) : undefined;
      for (const text of secretTextsOf(value)) {
        step.add(text);
        recent.add(text);
        if (holding) held?.add(holding, text);
      }
    };
  }

  #of(actor: AnyActor, options: RecordingOptions): ActorSecrets {
    return this.#actors.get(actor) ?? this.#begin(actor, actor.getSnapshot?.()?.context, options);
  }

  #begin(actor: AnyActor, context: unknown, options: RecordingOptions): ActorSecrets {
    const own: ActorSecrets = { held: new HeldSecrets(), unread: new Map(), context: Object.create(null) };
    this.#actors.set(actor, own);
    const input: unknown = actor.options?.input;
    if (input !== undefined) hold(own, { path: ['input'], holder: { input }, value: input });
    this.#holdFields(own, context, options);
    return own;
  }

  #holdFields(own: ActorSecrets, given: unknown, options: RecordingOptions): void {
    const fields = readable(Object(given), options.untrack !== undefined) ?? {};
    const keys = Object.keys(fields);
    for (const key of keys) own.context[key] = ownValue(fields, key);
    for (const key of keys) {
      const source = { path: ['context', key], holder: own.context, value: own.context[key] };
      const holding = hold(own, source);
      // A record of the changes lacks the siblings of a field, and a filter may omit it.
      if (typeof source.value === 'string' && mayHide(options, own.context, key))
        this.#read(own, holding, source, options);
    }
  }

  /** Finds all that is hidden in a value, also beyond the limits of a record. What lies beyond `WHOLE` is withheld. */
  #read({ held, unread }: ActorSecrets, holding: Holding, { path, holder, value }: Source, options: RecordingOptions) {
    unread.delete(holding);
    if (value === GETTER) return;
    const noteSecret: NoteSecret = (hidden) => {
      holding.hidesObject ||= typeof hidden !== 'string' && typeof hidden !== 'number';
      for (const text of secretTextsOf(hidden, MAX_OBJECTS)) {
        held.add(holding, text);
        this.#recent.add(text);
      }
    };
    const reading = { noteSecret, ...options, limits: { ...limitsOf(options), ...WHOLE } };
    const encoder = new ValueEncoder(reading, () => '', path.slice(0, 1));
    const encoded = encoder.read({ path, holders: [{}, holder], value });
    const shown = leavesOf(encoded);
    holding.shown = shown;
    if (encoded !== value) holding.withheld = new Set([...leavesOf(value)].filter((text) => !shown.has(text)));
    held.wasRead(holding);
  }
}

const mayHide = (options: RecordingOptions, context: Record<string, unknown>, key: string): boolean =>
  typeof options.redact === 'function' ||
  policyOf(options).within(context, ownValue).hides([], context, key, context[key]);

function hold({ held, unread }: ActorSecrets, source: Source): Holding {
  const holding = held.hold(nameOf(source.path));
  unread.set(holding, source);
  return holding;
}
