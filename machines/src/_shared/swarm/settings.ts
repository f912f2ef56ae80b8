import { type Member, nodeOf, upTo } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';

/** The candidate values of each setting in a swarm simulation. */
type Choices = Readonly<Record<string, readonly unknown[]>>;

type Settings<C extends Choices> = { readonly [Name in keyof C]?: C[Name][number] };

/** Settings that are exempt from the normal random draw. */
interface Exceptions {
  /** Values that all members have. */
  readonly fixed?: Readonly<Record<string, unknown>>;
  /** Further settings that must be the same for all members, and never change. */
  readonly shared?: Choices;
  /** Settings that are always drawn for each member. */
  readonly individual?: Choices;
}

/**
 * Adds random settings to the members' inputs. `stream` also decides whether the settings are the same for all
 * members, differ between them, or change at each restart too. In the result, `used` lists all settings that occur,
 * and `drawn` describes them for a report.
 */
export function withRandomSettings<C extends Choices>(
  stream: RandomStream,
  choices: C,
  given: readonly Member[],
  { fixed = {}, shared = {}, individual = {} }: Exceptions = {},
) {
  const pickEach = (some: Choices) =>
    Object.fromEntries(Object.entries(some).map(([name, values]) => [name, stream.pick(values)]));
  const draw = (chance: number) =>
    Object.fromEntries(
      Object.entries(choices)
        .filter(() => stream.chance(chance))
        .map(([name, values]) => [name, stream.pick(values)] as const)
        .filter(([name]) => !(name in fixed)),
    ) as Settings<C>;
  const common = { ...draw(1), ...fixed, ...pickEach(shared) };
  const unevenness = stream.pick([0, 0.2, 0.6]);
  const changeChance = stream.pick([0, 0, 0.5]);
  const drawn = [`settings: ${JSON.stringify(common)}`];
  const used: Settings<C>[] = [];
  const members = given.map((member): Member => {
    const own = { ...pickEach(individual), ...draw(unevenness) };
    const changesOnRestart = changeChance > 0 ? upTo(3).map(() => draw(changeChance)) : [];
    used.push({ ...common, ...own }, ...changesOnRestart);
    if (Object.keys(own).length > 0) drawn.push(`${nodeOf(member.address)}: ${JSON.stringify(own)}`);
    const withSettings = (input: object | undefined) => ({ ...input, ...common, ...own });
    const { input, inputOnNewDisk } = member;
    const onNewDisk = inputOnNewDisk && { inputOnNewDisk: withSettings(inputOnNewDisk) };
    return { ...member, input: withSettings(input), ...onNewDisk, changesOnRestart };
  });
  if (changeChance > 0) drawn.push('settings change at each restart');
  return { members, drawn, used };
}
