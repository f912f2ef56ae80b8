// Functions that the tests of one package need from another, which does not export them.
export { unpacked } from '../../../inspector/src/pure/saved-page.ts';
export {
  Application,
  emptySessions,
  restore,
  type StateMachine,
  save,
} from '../../../machines/src/_shared/replicated/index.ts';
export { randomFrom } from '../../../runtime/src/random.ts';
export { encodeHello } from '../../../runtime/src/transport/codec.ts';
