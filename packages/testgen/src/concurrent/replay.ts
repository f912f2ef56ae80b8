import { SynodError } from '@synod/protocol';
import { ModelGraph } from '../conformance/graph.ts';
import type { SystemPlayer } from '../conformance/system-player.ts';
import { excludedRefusalError } from '../play/refusals.ts';
import { findObstacle } from './allowed.ts';
import { whyUndecided } from './describe.ts';
import { playRace, type Race } from './player.ts';
import { REPEATS, repeatRace } from './shrink.ts';
import { RaceTally } from './tally.ts';

/**
 * A race that passes is repeated this often in all.
 * One that fails in 5 % of its runs is then missed in under 1 % of the replays.
 */
const MAX_REPEATS = 100;

/** Repeats a saved race with the current model. @throws SynodError `NOTHING_JUDGED` if the repeats say nothing. */
export async function replayRace(player: SystemPlayer, race: Race) {
  const graph = new ModelGraph(player.subject);
  const world = graph.run(race.input, race.prefix)?.world;
  if (!world || findObstacle({ graph }, world, race.commands, {}))
    throw new SynodError('NOTHING_JUDGED', 'The model cannot take the saved commands any more; test the system again.');
  // Only an instance of the system can tell which commands it takes.
  await playRace(player, { input: race.input, prefix: [], commands: [] });
  if (findObstacle({ graph }, world, race.commands, { refusals: player.rules.refusals ?? true }))
    throw excludedRefusalError('one of the saved commands in some order');
  const tally = new RaceTally();
  for (let before = 0; before < MAX_REPEATS; before += REPEATS) {
    const { failure, failed, repeats, results } = await repeatRace(player, race, REPEATS);
    if (failure) return { failure, failed, repeats: before + repeats };
    for (const result of results) tally.add(result);
  }
  const why = whyUndecided(tally);
  if (why) throw new SynodError('NOTHING_JUDGED', why);
  return { failure: undefined, failed: 0, repeats: MAX_REPEATS };
}
