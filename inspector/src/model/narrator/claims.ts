import { statePaths } from '../chart/active.ts';
import { joinWithAnd } from './phrases.ts';
import type { RecordDescriber } from './wording.ts';

/** A statement about a run that its trace can confirm. Numbers are record indexes, and `index` shows the statement. */
export type Claim = { readonly index: number } & (
  | { readonly kind: 'violated'; readonly message: string | undefined }
  | { readonly kind: 'awaited' | 'unreached' | 'halts' | 'split' | 'unordered' | 'trigger' | 'step' }
  | { readonly kind: 'repeats'; readonly until: number }
  | { readonly kind: 'stays'; readonly actors: readonly string[]; readonly states: readonly string[] }
  | { readonly kind: 'crashed'; readonly node: string }
  | { readonly kind: 'failed'; readonly actor: string; readonly reason: string }
  | { readonly kind: 'operation'; readonly client: string; readonly input: string; readonly output: string | undefined }
  | { readonly kind: 'separated'; readonly from: string; readonly to: string; readonly isMutual: boolean }
  /** The message sent at `index`, and later ones of the types `others`, had not arrived at record `until`. */
  | { readonly kind: 'unheard'; readonly until: number; readonly others: readonly string[] }
);

/** The innermost states that all state values share. A state is named by its key, or by its path if keys repeat. */
export function commonStates(values: readonly unknown[]): string[] {
  const withAncestors = (path: string) => path.split('.').map((_, at, keys) => keys.slice(0, at + 1).join('.'));
  const all = values.map((value) => new Set(statePaths(value).flatMap(withAncestors)));
  const shared = [...(all[0] ?? [])].filter((path) => all.every((paths) => paths.has(path)));
  const innermost = shared.filter((path) => !shared.some((other) => other.startsWith(`${path}.`)));
  const keys = innermost.map((path) => path.slice(path.lastIndexOf('.') + 1));
  return new Set(keys).size === keys.length ? keys : innermost;
}

interface Words {
  readonly wording: RecordDescriber;
  when(index: number): string;
  step(index: number): string;
}

/** Words a claim as a clause, without a full stop. */
export function describeClaim(claim: Claim, { wording, when, step }: Words): string {
  const time = when(claim.index);
  switch (claim.kind) {
    case 'violated':
      return `It was violated at ${time}${claim.message ? `: ${claim.message}` : ''}`;
    case 'awaited':
      return `The goal is awaited since ${time}`;
    case 'unreached':
      return `The goal is not met at ${time}`;
    case 'halts':
      return `The run comes to a halt after ${time}`;
    case 'repeats':
      return `The run repeats forever from ${time} to ${when(claim.until)}`;
    case 'stays':
      return `${joinWithAnd(claim.actors.map(wording.named))} ${claim.actors.length > 1 ? 'stay' : 'stays'} in ${joinWithAnd(claim.states)}`;
    case 'crashed':
      return `${claim.node} had crashed at ${time}`;
    case 'split':
      return `the network had split at ${time}`;
    case 'failed':
      return `${wording.named(claim.actor)} failed at ${time} with "${claim.reason}"`;
    case 'operation':
      return `${wording.named(claim.client)} asked ${claim.input}${claim.output === undefined ? '' : ` and got ${claim.output}`} at ${time}`;
    case 'unordered':
      return 'no order of the operations explains all answers';
    case 'separated':
      return claim.isMutual
        ? `the partition at ${time} prevented ${claim.from} and ${claim.to} from communicating`
        : `the partition at ${time} blocked the messages from ${claim.from} to ${claim.to}`;
    case 'unheard':
      return `${wording.message(claim.index)}, sent at ${time}, did not arrive${claim.others.length > 0 ? `, nor did ${joinWithAnd(claim.others)}` : ''}`;
    case 'trigger':
      return `The last step was triggered by ${wording.message(claim.index)}`;
    case 'step':
      return step(claim.index);
  }
}
