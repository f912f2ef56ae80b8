import { spaceOfSlot } from '../../payloads/create.ts';
import { narrowSpace, type SampleSpace } from '../../payloads/space.ts';
import { causeOf, type StepCause } from '../../steps/app-step.ts';
import { splitGuardedInput } from '../../values/guarded-input.ts';
import { structuralKey } from '../../values/identity.ts';
import { entryOf } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import type { AppMember, MemberInput } from '../model/member.ts';
import type { AppState } from '../model/state.ts';
import { literalSendsOf } from '../steps/callbacks.ts';
import { allChoices } from '../steps/choices.ts';
import { casesKeyOf, payloadOfStep } from '../steps/step-payload.ts';
import { inputOfStep } from '../steps/transition.ts';
import { INIT } from './origins.ts';

/** A payload for which the search chooses values in one state: an event, an actor's result, or the input. */
export interface ChosenPayload {
  /** The type of the event that carries it. */
  readonly type: string;
  /** Its key of `cases`, such as `actors["pay"].done`. */
  readonly cases: string;
  readonly isEvent: boolean;
  readonly member: AppMember;
  /** Undefined for the input. */
  readonly state: AppState | undefined;
  /** The context of the machine that receives it. */
  readonly context: unknown;
  /** Undefined if the user has given cases. */
  readonly space: SampleSpace | undefined;
  readonly tried: unknown[];
  inputWith(value: unknown): MemberInput;
  /** Makes later searches try a value. */
  add(value: unknown): void;
}

export function chosenInput(app: App): ChosenPayload {
  const { main: member, inputs } = app;
  const starts = (inputs.get(member) ?? []).map(splitGuardedInput);
  return {
    type: INIT,
    cases: 'inputs',
    isEvent: false,
    member,
    state: undefined,
    context: undefined,
    space: member.payloads.inputSpace,
    tried: starts.map(({ input }) => input),
    inputWith: (input) => ({ action: { kind: 'start', input }, atMs: 0, guards: starts[0]?.guards }),
    add: (input) => inputs.set(member, [...(inputs.get(member) ?? []), ...member.inputVariants(input, 0)]),
  };
}

/** Lists the payloads of a state's steps. With `causes`, it lists only steps that have one of them. */
export function chosenPayloads(app: App, state: AppState, causes?: readonly StepCause[]): readonly ChosenPayload[] {
  const found = new Map<string, ChosenPayload>();
  for (const step of allChoices(app, state)) {
    const payload = causes?.includes(causeOf(step)) !== false && payloadOfStep(app, state, step);
    if (!payload || !inputOfStep(app, state, step)) continue;
    const { member, kind, field, value, type, actor, receiver, slot } = payload;
    const key = `${member.name} ${actor.path} ${type} ${structuralKey(Reflect.get(step, 'by'))} ${Reflect.get(step, 'sender')}`;
    const create = (): ChosenPayload => ({
      type,
      cases: casesKeyOf(payload),
      isEvent: slot.isEvent,
      member,
      state,
      context: receiver?.snapshot.context,
      space: narrowSpace(spaceOfSlot(slot), kind === 'relay' ? literalSendsOf(member, actor, type) : undefined),
      tried: [],
      inputWith: (other) => inputOfStep(app, state, { ...step, [field]: other }) as MemberInput,
      add: (other) => slot.found.push(other),
    });
    entryOf(found, key, create).tried.push(value);
  }
  return [...found.values()];
}
