// Functions that the tests of one package need from another, which does not export them.

export { replayTest } from '../../../inspector/src/model/app/replay-test.ts';
export { decompressEmbedded } from '../../../inspector/src/model/saved-page.ts';
export {
  EntryApplier,
  emptySessions,
  restoreReplicatedState,
  type StateMachine,
  saveReplicatedState,
} from '../../../machines/src/_shared/replicated/index.ts';
export { createSeededRandom } from '../../../runtime/src/random.ts';
export { encodeHello } from '../../../runtime/src/transport/codec.ts';
