import { SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import type { AnyStateMachine } from 'xstate';
import type { PayloadOptions } from '../payloads/options.ts';
import { inputReadsOf } from './input-reads.ts';
import { NewContexts } from './new-contexts.ts';

// Refuses to pass an upgrade whose context fields nothing shows.

const unknownInputError = ({ id }: AnyStateMachine, why: string): SynodError =>
  new SynodError('UPGRADE_UNCHECKED', `The check cannot see a renamed field, because the context of "${id}" ${why}.`);

const isBareSpread = (contexts: NewContexts): boolean => contexts.spreads.length > 0 && !contexts.hasSchema;

/** Whether the given and the generated inputs all give one context, as when a function returns an error for each. */
function isAlike({ all, real }: NewContexts): boolean {
  const contexts = all.objects.get('') ?? [];
  return contexts.length > real.length && new Set(contexts.map((each) => canonical(each))).size === 1;
}

/** @throws SynodError `UPGRADE_UNCHECKED` if no input shows the fields of a machine. */
export function checkInputIsKnown(machine: AnyStateMachine, options: PayloadOptions): void {
  if (typeof machine.config.context !== 'function') return;
  const contexts = new NewContexts(machine, options);
  const isUntried = (key: string) => !contexts.given.some((input) => key in Object(input));
  const isUnknown =
    (options.inputs === undefined && isBareSpread(contexts)) ||
    (inputReadsOf(machine).some(isUntried) && isAlike(contexts)) ||
    (!contexts.sample && contexts.real.length === 0);
  if (isUnknown)
    throw unknownInputError(
      machine,
      'comes from an input that it does not know; pass inputs with examples of both versions that have every field, or declare schemas.input with a JSON Schema',
    );
}

/** A search gives both machines the same inputs. @throws SynodError `UPGRADE_UNCHECKED` if both only spread these. */
export function checkNotBothSpread(before: NewContexts, after: AnyStateMachine, options: PayloadOptions): void {
  if (isBareSpread(before) && isBareSpread(new NewContexts(after, options)))
    throw unknownInputError(
      after,
      'takes any field of its input; declare schemas.input, or check the stored entities or rows with inputs of the new version',
    );
}
