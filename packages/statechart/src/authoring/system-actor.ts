// The mark of `fromAsk`, `fromWatch` and `fromRegistry`, whose code tools need not read. It lies on the logic's
// function, so that it survives a copy of the logic.

const KIND = Symbol.for('synod.systemActor');

export type SystemActorKind = 'ask' | 'watch' | 'registry';

export const markSystemActor = <Create extends object>(kind: SystemActorKind, create: Create): Create =>
  Object.assign(create, { [KIND]: kind });

/** Undefined unless a copy of Synod has made this logic. */
export const systemActorKindOf = (logic: unknown): SystemActorKind | undefined => Object(logic).config?.[KIND];
