import type { TraceRecord } from '@synod/protocol';
import { SecretCopies } from '@synod/protocol/internal/secrets';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import type { AnyActor } from 'xstate';
import { withTapPaused } from './draw-tap.ts';
import { type EncodingOptions, policyOf, type RecordingOptions, untracked } from './options.ts';
import { ownValue, readable } from './quiet-reads.ts';
import { encodeAppValues } from './record-encoder.ts';
import type { KeepOmitted } from './value-encoder.ts';

/** This many characters of a hidden text are sought in a record, which may have truncated the text. */
const SOUGHT = 16;

/** The records of one step. A copy of a hidden text is hidden in all of them, whichever came first. */
export class StepRecords {
  readonly #copies = new SecretCopies();
  /** A function for each record, which publishes it. */
  readonly publishers: (() => void)[] = [];

  /** Notes the hidden fields of the contexts of an actor and its ancestors, because a step may leave them unchanged. */
  noteContexts(actor: AnyActor | undefined, options: RecordingOptions): void {
    const { redact } = options;
    const policy = policyOf(options);
    for (let each = actor; each; each = each.options?.parent as AnyActor | undefined) {
      const context = readable(Object(each.getSnapshot?.()?.context), false) ?? {};
      for (const key of Object.keys(context)) {
        const value = ownValue(context, key);
        if (typeof value !== 'string' || value === '') continue;
        const isHidden = typeof redact === 'function' ? redact(value, ['context', key]) : undefined;
        if (isHidden ?? policy.hides([], context, key, value)) this.#copies.add(value);
      }
    }
  }

  /**
   * Encodes a record. The result returns that encoding, or a new one if it shows a text that the step has hidden since.
   */
  encode(record: TraceEvent, options: EncodingOptions, keep: KeepOmitted): () => TraceEvent {
    const encode = (): TraceEvent & Pick<TraceRecord, 'hidden'> => {
      const nonTextFields = new Set<string>();
      const shown = encodeAppValues(record, { ...options, copies: this.#copies, nonTextFields }, keep);
      // A copied test expects a text in any other hidden field.
      return nonTextFields.size > 0 ? { ...shown, hidden: [...nonTextFields].sort() } : shown;
    };
    const known = this.#copies.size;
    const encoded = encode();
    return () => {
      if (this.#copies.size === known) return encoded;
      const json = JSON.stringify({ ...encoded, step: undefined });
      const isShown = (text: string) => json.includes(JSON.stringify(text).slice(0, SOUGHT));
      const isShownWithin = (text: string) => json.includes(JSON.stringify(text).slice(1, -1).slice(0, SOUGHT));
      const showsCopy = this.#copies.whole.some(isShown) || this.#copies.parts.some(isShownWithin);
      return showsCopy ? withTapPaused(() => untracked(options, encode)) : encoded;
    };
  }
}
