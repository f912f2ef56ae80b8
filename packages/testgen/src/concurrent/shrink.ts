import { canonical } from '@synod/protocol/internal/values';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { type ModelPath, stimuliOfPath } from '../conformance/graph.ts';
import { sendablePath } from '../conformance/preconditions.ts';
import { IdRenumberer } from '../conformance/renumber.ts';
import { descend } from '../conformance/shrink.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import type { SystemMismatch } from '../conformance/system.ts';
import type { SystemPlayer } from '../conformance/system-player.ts';
import { sendStepOf, stimulusOfStep } from '../steps/step.ts';
import type { AnyEvent } from '../steps/test-case.ts';
import { realTime } from '../values/real-time.ts';
import { findObstacle } from './allowed.ts';
import { playRace, type Race, type RaceResult } from './player.ts';

/** How often a failing run is repeated to measure how often it fails. */
export const REPEATS = 20;
/** The limits of shrinking, in runs of the system and in time. */
const MAX_RUNS = 600;
const MAX_MS = 20_000;
/** Repeats of one race end after this time. */
const MAX_REPEAT_MS = 10_000;

/** Repeats a race, and counts its failures. `failure` is the first, for which the system had its whole deadline. */
export async function repeatRace(player: SystemPlayer, race: Race, times: number, maxMs = Infinity) {
  const results: RaceResult[] = [];
  const end = realTime.now() + maxMs;
  let failure: SystemMismatch | undefined;
  while (results.length < times && !results.at(-1)?.mismatch?.hangs && realTime.now() < end) {
    const result = await playRace(player, race, failure !== undefined);
    if (player.options.signal?.aborted) break;
    results.push(result);
    failure ??= result.mismatch;
  }
  return { failure, results, repeats: results.length, failed: results.filter(({ mismatch }) => mismatch).length };
}

/** Shrinks a failing race, and repeats the result. A race fails only sometimes, so each candidate gets several runs. */
export async function shrinkRace(survey: ModelSurvey, player: SystemPlayer, found: SystemMismatch) {
  const original = await repeatRace(player, raceOf(found), REPEATS / 2, MAX_REPEAT_MS);
  // A candidate that fails as often as the original is then missed about once in 20 times.
  const tries = Math.min(REPEATS, Math.ceil((3 * original.repeats) / Math.max(1, original.failed)));
  const end = realTime.now() + MAX_MS;
  let runs = 0;
  const isOver = () => runs >= MAX_RUNS || realTime.now() > end || player.options.signal?.aborted === true;
  const attempt = async (race: Race) => {
    for (let left = race.commands.length > 0 ? tries : 1; left > 0 && !isOver(); left--) {
      runs++;
      const { mismatch } = await playRace(player, race, true);
      if (mismatch) return mismatch;
    }
    return undefined;
  };
  const candidatesOf = (failure: SystemMismatch) =>
    withPatchedGlobals(() => smallerRaces(survey, player, raceOf(failure))).map(
      (race) => [canonical(race), race] as const,
    );
  const failures = await descend(found, candidatesOf, attempt, isOver);
  // The smallest candidate may have failed by rare luck, or only for its short deadline.
  for (const each of new Set([...failures.slice(0, 2), found])) {
    const repeated = await repeatRace(player, raceOf(each), each.race ? REPEATS : 1, MAX_REPEAT_MS);
    if (repeated.failure) return withCounts(repeated.failure, repeated);
  }
  return withCounts(found, original);
}

const withCounts = (
  failure: SystemMismatch,
  { repeats, failed }: { repeats: number; failed: number },
): SystemMismatch => (failure.race ? { ...failure, race: { ...failure.race, repeats, failed } } : failure);

/** The part of a race that was played before it failed. */
function raceOf({ test, race }: SystemMismatch): Race {
  return { input: test.input, prefix: test.steps.map(stimulusOfStep), commands: race?.commands ?? [] };
}

/** Lists smaller races. Those in which the model decides the commands as before come first. */
function smallerRaces(survey: ModelSurvey, { rules }: SystemPlayer, race: Race): readonly Race[] {
  const { graph, mixer, states } = survey;
  const { input, prefix, commands } = race;
  const start = graph.start(input);
  if (!start || commands.length === 0) return [];
  const { world, edges } = graph.follow(start, prefix);
  const sent = commands.map(sendStepOf);
  const known = states.get(world.key);
  const prefixes = [
    [],
    ...(known && known.input === input ? [stimuliOfPath(known)] : []),
    stimuliOfPath({ edges: edges.filter(({ from, taken }) => from.key !== taken.world.key) }),
    ...[32, 16, 8, 4, 3, 2, 1].flatMap((size) =>
      prefix.flatMap((_, at) => (size <= 3 || at % size === 0 ? [prefix.toSpliced(at, size)] : [])),
    ),
  ].filter(({ length }) => length < prefix.length);
  const labelsAfter = (steps: Race['prefix']) =>
    canonical(
      graph
        .follow(start, [...steps, ...sent])
        .edges.slice(-sent.length)
        .map(({ label }) => label),
    );
  const labels = labelsAfter(prefix);
  const alike = prefixes.filter((each) => labelsAfter(each) === labels);
  const fewer = commands.length > 2 ? commands.map((_, at) => commands.toSpliced(at, 1)) : [];
  const changes: readonly Partial<Race>[] = [
    // A failure that needs no concurrency is easier to understand without it.
    ...[sent, sent.toReversed()].map((steps) => ({ prefix: [...prefix, ...steps], commands: [] })),
    ...alike.slice(0, 3).map((each) => ({ prefix: each })),
    ...fewer.map((each) => ({ commands: each })),
    ...fewer.map((each, at) => ({ prefix: [...prefix, ...sent.slice(at, at + 1)], commands: each })),
    ...pairsOf(race),
    ...renumbered(new IdRenumberer(graph, rules), start, graph.follow(start, [...prefix, ...sent]), race),
    ...[...alike, ...prefixes].map((each) => ({ prefix: each })),
    { commands: commands.map((each) => ({ client: each.client, ...sendStepOf(each) })) },
  ];
  return changes.flatMap((change) => {
    const path = sendablePath(graph, graph.follow(start, change.prefix ?? prefix), rules.refusals);
    const next = { ...race, ...change, prefix: stimuliOfPath(path) };
    const isValid = !mixer.hasDoubtfulFraction(path.edges) && !findObstacle(survey, path.world, next.commands, rules);
    return isValid && canonical(next) !== canonical(race) ? [next] : [];
  });
}

/** Removes each step of the prefix, and gives the later steps and the commands the ids that the model then makes. */
function renumbered(ids: IdRenumberer, start: ModelPath, { edges }: ModelPath, { prefix, commands }: Race) {
  return (ids.isNeeded ? prefix : []).flatMap((_, at): Partial<Race>[] => {
    const steps = stimuliOfPath(ids.without(start, edges, at, 1));
    const events = steps.splice(-commands.length).map((step) => ('send' in step ? step.send : undefined));
    if (commands.some(({ send }, index) => send.type !== events[index]?.type)) return [];
    return [{ prefix: steps, commands: commands.map((each, index) => ({ ...each, send: events[index] as AnyEvent })) }];
  });
}

/**
 * Starts each pair of commands together.
 * The others may have served only to delay one of the two, or to prepare their state.
 */
function pairsOf({ prefix, commands }: Race): readonly Partial<Race>[] {
  const pairs = commands.flatMap((a) => commands.flatMap((b) => (a.client === b.client ? [] : [[a, b]])));
  return (commands.length > 2 ? pairs : []).flatMap((pair) => {
    const together = pair.map((each, client) => ({ client, ...sendStepOf(each) }));
    const others = commands.filter((each) => !pair.includes(each)).map(sendStepOf);
    return [{ commands: together }, { prefix: [...prefix, ...others], commands: together }];
  });
}
