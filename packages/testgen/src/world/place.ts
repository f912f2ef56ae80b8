import type { ActorPlace, Address } from '@synod/statechart/internal';

/** The sender of an outside event, unless its step names another. */
export const CLIENT: Address = 'client@outside';

/** What `addressOf` and `seedOf` return for a machine that is not deployed. */
export const TEST_PLACE: ActorPlace = { address: 'self@test', seed: 1 };
