// The names by which `accept` of the cases refers to findings. A name has no line, value or run in it.
import type { MachineViolation } from '../../properties/property.ts';
import { eventTitle } from '../../targets/titles.ts';

const BUILT_IN_KINDS: readonly string[] = ['error', 'stopped', 'loop', 'deadlock', 'stuck', 'real', 'roundTrip'];

/** Writes a place of a chart without the ids that XState generates, and without the index of a first candidate. */
const plainPlace = (place: string): string =>
  place
    .replace(/\[0\]$/, '')
    .replace(/(?<=#)xstate\.[^[]+/, eventTitle)
    .replaceAll(/\(machine\)\.?/g, '')
    .trim();

export const findingName = (kind: string, subject?: string): string =>
  subject ? `${kind}:${plainPlace(subject)}` : kind;

export const nameOfViolation = ({ kind, property, place }: MachineViolation): string =>
  BUILT_IN_KINDS.includes(kind) ? findingName(kind, place) : `rule:${property}`;

/** A violation on a guess has its own name, so that accepting it does not accept a certain one. */
export const nameOfGuess = (violation: MachineViolation): string => `guess:${nameOfViolation(violation)}`;

/** A key of the cases such as `actors["pay"].done` gives the name `guess:actors.pay.done`. */
export const gapNameOfGuess = (key: string): string => `guess:${key.replace(/\["(.*)"\]/, '.$1')}`;
