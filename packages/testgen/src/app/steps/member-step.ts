import { missingGlobalAdvice } from '@synod/files/internal/modules';
import { isSynodError, SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import { describeError, pathTitle } from '@synod/statechart/internal';
import { MACHINE_ERRORS, NO_ERRORS, violationOfError } from '../../properties/errors.ts';
import { displayValueOnOneLine } from '../../values/literal.ts';
import { type AppMember, activeActorsOf, type MemberInput } from '../model/member.ts';
import type { MemberStep } from '../model/state.ts';

/** Steps one machine, and turns its error into a violation. */
export function takeMemberStep(member: AppMember, before: MemberStep['world'], input: MemberInput): MemberStep {
  try {
    const { world, result } = member.take(before, input);
    if (world.status !== 'error') return { member, input, world, result, skipped: member.skippedCalls };
    const place = input.action.kind === 'fail' ? input.action.path : '';
    const src = before && activeActorsOf(before).find(({ path }) => path === place)?.src;
    const isUnnamed = pathTitle(place) !== place && src?.startsWith('xstate.') === false;
    const advice = place && ` of ${isUnnamed ? src : pathTitle(place)}; add onError`;
    const error = isPlainObject(world.error) ? displayValueOnOneLine(world.error) : `"${describeError(world.error)}"`;
    const message = `Nobody handles the error ${error}${advice}.`;
    const failure = { property: NO_ERRORS, kind: 'error', message, place: place.replaceAll(/#\d+/g, '') } as const;
    return place ? { member, input, failure, isUnhandled: true } : { member, input, failure, thrown: world.error };
  } catch (thrown) {
    const error = isSynodError(thrown) ? thrown : new SynodError('ACTION_THREW', describeError(thrown));
    if (!MACHINE_ERRORS.test(error.code) || missingGlobalAdvice(error) !== undefined) throw error;
    const failure = { place: error.code, ...violationOfError(error) };
    // The other errors come from XState.
    return { member, input, failure, error, thrown: error.code.endsWith('_THREW') ? thrown : undefined };
  }
}
