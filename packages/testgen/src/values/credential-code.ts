import { stringLiteral } from '@synod/protocol/internal/values';
import type { CaseCredentials, TextPart } from './case-credentials.ts';
import { CONVERTED, NAMING_PLACE, nameAt } from './converted-credentials.ts';
import type { DerivedCredential } from './derived-credential.ts';

/**
 * Writes the calls by which a test reads the credentials of its cases.
 * Each method returns undefined for other values.
 */
export class CredentialCode {
  /** Whether any call was written. */
  isUsed = false;
  readonly #credentials: CaseCredentials;
  readonly #callee: string;

  /** `callee` is the expression for the result of `credentialsOf`. */
  constructor(credentials: CaseCredentials, callee = 'credential') {
    this.#credentials = credentials;
    this.#callee = callee;
  }

  /** Copies an expected value, with fingerprints in place of its converted credentials. */
  withoutConverted(value: unknown, place: string): unknown {
    const standIn = (part: unknown) => this.#credentials.derived(part) ?? CONVERTED;
    return this.#credentials.converted.replace(value, place, standIn);
  }

  derived(value: DerivedCredential): string {
    this.isUsed = true;
    return value.codeOf(this.#callee);
  }

  text(text: string, place: string): string | undefined {
    return NAMING_PLACE.test(place) ? undefined : this.#sum(this.#credentials.partsOf(text, nameAt(place.split('.'))));
  }

  key(key: string): string | undefined {
    return this.#sum(this.#credentials.partsOfKey(key));
  }

  number(value: number | bigint, place: string): string | undefined {
    const isBig = typeof value === 'bigint';
    const path = this.#credentials.pathOf(isBig ? String(value) : value, nameAt(place.split('.')));
    return path && (isBig ? `BigInt(${this.#part(path)})` : this.#part(path));
  }

  #sum(parts: readonly TextPart[] | undefined): string | undefined {
    return parts?.map((part) => this.#part(part)).join(' + ');
  }

  #part(part: TextPart): string {
    if (typeof part === 'string') return stringLiteral(part);
    this.isUsed = true;
    return `${this.#callee}(${stringLiteral(part.join('.'))})`;
  }
}
