/** @module-tag slow */
/** @module-tag upgrade */

import { specification as raft } from '@synod/machines/raft';
import { specification as commit } from '@synod/machines/two-phase-commit';
import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { describe, expect, it } from 'vitest';
import { LinkedPlayer } from '../src/play/linked-player.ts';

/** One action of each kind, as an address holds it. */
const ACTIONS = [
  ['request', 'Write', 'c', '42'],
  ['pause', 'n1'],
  ['resume', 'n1'],
  ['partition', [['n2']]],
  ['heal'],
  ['kill', 'n3'],
  ['restart', 'n3'],
  ['disturb', { kind: 'drop', from: ['n1'], chance: 0.5 }],
  ['skew', 'n2', { rate: 2, jumpMs: 10 }],
  ['clear'],
] as const;

/** Lets a release play two lessons, and returns their addresses and runs. */
async function writeAddresses(release: OldRelease) {
  const { LinkedPlayer: OldPlayer } = await importOld(release, 'packages/workbench/dist/play/linked-player.js');
  const open = async (name: string, fragment: string): Promise<LinkedPlayer> =>
    new OldPlayer((await importOld(release, `machines/dist/${name}/index.js`)).specification, fragment);

  const free = await open('raft', 'seed=7&speed=0.25&paused=1');
  free.player.run.advance(5_000);
  for (const [name, ...args] of ACTIONS) {
    free.player.act((cluster) => Reflect.apply(cluster[name], cluster, args));
    free.player.run.advance(100);
  }
  const exercise = await open('two-phase-commit', 'speed=0.5');
  exercise.command({ play: 'exercise', index: 0 });
  exercise.player.run.advance(10_000);
  const noteOf = ({ state, player }: LinkedPlayer) => ({ address: `${state.link?.parameters}`, script: player.script });
  return { free: noteOf(free), exercise: noteOf(exercise) };
}

// A run depends on the protocol's machines, which may change. So these tests do not compare traces.
describe.each(releasesFrom('0.9.0'))('the address of a lesson that $version wrote', (release) => {
  const archive = new URL(`released/${release.version}/addresses.tar.br`, import.meta.url);
  const addresses = async () => (await releasedData(archive, () => writeAddresses(release))).notes;

  it('opens with its seed, its time, its pace and each kind of action', async () => {
    const { address, script } = (await addresses()).free;
    const { player, state } = new LinkedPlayer(raft, address);
    expect(state.link?.error).toBeUndefined();
    expect(state).toMatchObject({ nowMs: script.timeMs, speed: 0, chosenSpeed: 0.25, hasActed: true });
    expect(player.script).toEqual(script);
    expect(script).toMatchObject({ seed: 7, actions: ACTIONS.map((action) => [expect.any(Number), action]) });
  });

  it('opens its exercise, which has reached its outcome', async () => {
    const { address, script } = (await addresses()).exercise;
    const { state } = new LinkedPlayer(commit, address);
    expect(state.link?.error).toBeUndefined();
    expect(state).toMatchObject({ nowMs: script.timeMs, speed: 0.5, exercise: { index: 0, isSeen: true } });
  });
});
