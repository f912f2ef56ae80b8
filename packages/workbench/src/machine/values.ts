// Converts between the values of a run and the texts of the page. The page has the path of each credential of the
// cases, as a saved run does. It gets any other secret only in the text for an editor.
import type { PlayedValue, ValueSample } from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import { redactWithCopies, SECRET_PLACEHOLDER, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { truncateText } from '@synod/protocol/internal/trace';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import type { AppOptions } from '@synod/testgen';
import {
  type AppTransition,
  CaseCredentials,
  contextsOf,
  decodeReplayValue,
  displayValueOnOneLine,
  encodeReplayValue,
  secretsOfRun,
  valuesOfState,
  withActorPaths,
  withCaseSecrets,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { Choice } from './choices.ts';
import { readReference, writeReference } from './credential-text.ts';
import { choiceIdOf } from './steps.ts';

/** An error without further fields is written as its message after this text. */
const ERROR = 'Error: ';

export class PageValues {
  readonly #options: AppOptions;
  readonly #credentials: CaseCredentials;
  /** The credentials of the cases, and the secrets of all observed steps. */
  #copies: SecretCopies;

  constructor(options: AppOptions) {
    this.#options = options;
    this.#credentials = new CaseCredentials(options);
    this.#copies = this.#credentials.copies;
  }

  /** Notes the secrets of a step and its state. A context may recognise a case, such as a bare result. */
  observe({ state, step }: AppTransition): void {
    this.#credentials.observe(() => contextsOf(state).map(withActorPaths));
    const found = secretsOfRun({ steps: step ? [step] : [] }, valuesOfState(state));
    const all = [this.#copies, this.#credentials.copies, found];
    this.#copies = new SecretCopies([...new Set(all.flatMap(({ whole }) => whole))]);
  }

  /** Forgets the secrets that `work` observes, such as a half-typed password. */
  tentatively<T>(work: () => T): T {
    const copies = this.#copies;
    try {
      return work();
    } finally {
      this.#copies = copies;
    }
  }

  /** Returns the value at the end of `path` without its secrets. */
  shownAt(root: unknown, path: readonly string[], value: unknown): unknown {
    let holder = asRecord(root);
    for (const [at, key] of path.entries()) {
      if (SecretPolicy.of().hides(path.slice(0, at), holder, key, holder[key])) return SECRET_PLACEHOLDER;
      holder = asRecord(holder[key]);
    }
    // The name of a list may say that it has headers.
    const name = path.at(-1) ?? '';
    return Object.values(redactWithCopies({ [name]: withActorPaths(value) }, this.#copies))[0];
  }

  preview(value: unknown, root?: unknown, path: readonly string[] = []): string {
    return value === undefined ? '' : truncateText(displayValueOnOneLine(this.shownAt(root, path, value)), 200);
  }

  message(text: string): string {
    return this.#copies.quotation(this.#credentials.message(text));
  }

  /** Returns undefined if JSON cannot hold the value. */
  jsonOf(value: unknown): string | undefined {
    const isPlainError = value instanceof Error && value.name === 'Error' && Object.keys(value).length === 0;
    if (isPlainError && !value.message.includes('\n') && !this.#credentials.partsOf(value.message))
      return ERROR + value.message;
    if (value === undefined) return '';
    return unlessThrown(() => JSON.stringify(this.#credentials.value(encodeReplayValue(value)), writeReference));
  }

  sampleOf(value: unknown, index: number): ValueSample {
    return { value: this.jsonOf(value) ?? index, preview: this.preview(value) };
  }

  /** As `choiceIdOf`, without the credentials of the caller. */
  choiceOf(step: Choice): string {
    const fields = JSON.parse(choiceIdOf(step));
    return JSON.stringify({ ...fields, ...('by' in fields && { by: this.#credentials.value(fields.by) }) });
  }

  /** @throws SynodError `RUN_NOT_REPEATABLE` if the cases lack a credential. */
  stepOf(choice: string): Choice {
    return decodeReplayValue(withCaseSecrets(JSON.parse(choice), this.#options)) as Choice;
  }

  /** @throws SynodError `USAGE` if the text is not JSON, or if the sample does not exist; `RUN_NOT_REPEATABLE`. */
  read(value: PlayedValue, samples: () => readonly unknown[]): unknown {
    if (typeof value === 'number') {
      if (value < samples().length) return samples()[value];
      throw new SynodError('USAGE', 'The machine no longer has this sample value.');
    }
    if (value.startsWith(ERROR)) return new Error(value.slice(ERROR.length));
    if (value.trim() === '') return undefined;
    try {
      return decodeReplayValue(withCaseSecrets(JSON.parse(value, readReference), this.#options));
    } catch (error) {
      if (error instanceof SynodError) throw error;
      throw new SynodError('USAGE', `The value is not valid JSON: ${describeError(error)}`);
    }
  }
}
