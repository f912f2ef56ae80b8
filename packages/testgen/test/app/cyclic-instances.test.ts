import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { searchMachine } from '../../src/index.ts';

class Sound {
  readonly voices: { readonly parent: Sound; volume: number }[];
  readonly onEnd = () => {};

  constructor(volume: number) {
    this.voices = [{ parent: this, volume }];
  }
}

const QUIET = new Sound(1);
const LOUD = new Sound(9);

const isLoud = ({ voices }: Sound) => voices.some(({ volume }) => volume > 5);

const player = (next: (sound: Sound) => Sound) =>
  createMachine({
    context: () => ({ sound: new Sound(0) }),
    initial: 'ready',
    states: {
      ready: { on: { LOAD: { target: 'loaded', actions: assign({ sound: ({ context }) => next(context.sound) }) } } },
      loaded: { on: { PLAY: { guard: ({ context }) => isLoud(context.sound), target: 'played' } } },
      played: { type: 'final' },
    },
  });

function turnUp(sound: Sound): Sound {
  for (const voice of sound.voices) voice.volume = 9;
  return sound;
}

it.each([
  ['holds', 'constant', () => QUIET],
  ['violated', 'constant', () => LOUD],
  ['holds', 'new', () => new Sound(1)],
  ['violated', 'new', () => new Sound(9)],
  ['violated', 'changed', turnUp],
])('the verdict is %s with a %s instance that refers to itself', async (verdict, _, next) => {
  const result = await searchMachine(player(next), {
    properties: [{ name: 'Quiet', kind: 'always', holds: ({ value }) => value !== 'played' }],
  });
  expect(result).toMatchObject({ verdict, gaps: [] });
});
