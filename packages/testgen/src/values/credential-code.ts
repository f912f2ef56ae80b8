import { stringLiteral } from '@synod/protocol/internal/values';
import { type CaseCredentials, nameAt, type TextPart } from './case-credentials.ts';

const IN_STEP = String.raw`^(run\.)?(steps\.\d+\.|(children|actors|told)\.\d+\.)?`;
const NAMES =
  'state|status|done|fail|relay|next|to|fire|of|effect|on|from|crash|restart|overdue|path|property|kind|command';

/** The places in a test that name a state, an event, an action or an actor. A weak password may equal such a name. */
const NAMING_PLACE = new RegExp(String.raw`${IN_STEP}((${NAMES})(\.|$)|actions\.\d+$)|\.type$`);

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

  text(text: string, place: string): string | undefined {
    const parts = NAMING_PLACE.test(place) ? undefined : this.#credentials.partsOf(text);
    return parts?.map((part) => this.#part(part)).join(' + ');
  }

  /** A key counts only if it cannot be the name of a field. */
  key(key: string): string | undefined {
    return this.#credentials.copies.name(key) === key ? undefined : this.text(key, '');
  }

  number(value: number | bigint, place: string): string | undefined {
    const isBig = typeof value === 'bigint';
    const path = this.#credentials.pathOf(isBig ? String(value) : value, nameAt(place.split('.')));
    return path && (isBig ? `BigInt(${this.#part(path)})` : this.#part(path));
  }

  #part(part: TextPart): string {
    if (typeof part === 'string') return stringLiteral(part);
    this.isUsed = true;
    return `${this.#callee}(${stringLiteral(part.join('.'))})`;
  }
}
