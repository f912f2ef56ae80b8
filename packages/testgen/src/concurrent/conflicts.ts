import { streamOf } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import { type ModelEdge, type ModelPath, pathBefore } from '../conformance/graph.ts';
import { partsOfPayload } from '../conformance/parts.ts';
import type { ModelSurvey } from '../conformance/survey.ts';
import { stimulusKey } from '../explore/stimuli.ts';
import type { ClientCommand } from '../steps/race.ts';
import { type SendStep, sendStepOf } from '../steps/step.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { AnyEvent, Stimulus } from '../steps/test-case.ts';

/** How many states of a run, and how many pairs of commands in each, are rated. */
const STATES = 5;
const PAIRS = 20;
/** Maximum microtasks before a command. They shift commands against each other in a system that does no I/O. */
const MAX_TICKS = 8;
/** How often a client repeats a read, to see the middle of a slower command. */
const REPEATED_READS = 3;

/** How strongly a pair of commands is preferred, by the way in which they conflict. */
const WEIGHTS = { decide: 8, overwrite: 4, shareField: 4, bothChange: 2, oneChanges: 3, none: 0.01 };

/** Two commands at the end of a run. Both edges start in its last state. */
interface Pair {
  readonly prefix: ModelPath;
  readonly pool: readonly ModelEdge[];
  readonly edges: readonly ModelEdge[];
  readonly features: readonly (readonly [name: string, share: number])[];
  readonly score: number;
}

type IsAllowed = (world: SubjectState, commands: readonly ClientCommand[]) => boolean;

const commandOf = ({ stimulus }: ModelEdge) => sendStepOf(stimulus as SendStep);
const changesState = ({ from, taken }: ModelEdge): boolean => from.key !== taken.world.key;
const isRead = (edge: ModelEdge): boolean => !edge.isRefused && !changesState(edge);
const isCommand = (stimulus: Stimulus): boolean => 'send' in stimulus && !stimulus.to && !stimulus.guards;

/**
 * Chooses where to cut a run, and which commands to send there.
 * It prefers the conflicts that earlier runs have tried least.
 */
export class ConflictChooser {
  readonly #survey: ModelSurvey;
  readonly #random: RandomStream;
  readonly #clients: number;
  readonly #isAllowed: IsAllowed;
  readonly #counts = new Map<string, number>();

  constructor(survey: ModelSurvey, seed: number, clients: number, isAllowed: IsAllowed) {
    this.#survey = survey;
    this.#random = streamOf(seed, 'clients');
    this.#clients = clients;
    this.#isAllowed = isAllowed;
  }

  /** `durationOf` estimates milliseconds. Returns undefined if it finds no two commands that may be sent together. */
  choose(path: ModelPath, durationOf: (event: AnyEvent) => number) {
    const random = this.#random;
    const cuts = random.shuffle([...path.edges.keys(), path.edges.length]).slice(0, STATES);
    const pairs = [...new Set([...cuts, random.integer(0, Math.min(2, path.edges.length))])]
      .flatMap((at) => this.#pairsAt(path, at))
      .sort((a, b) => b.score - a.score);
    const commandsOf = ({ edges }: Pair) => edges.map((edge, client) => ({ client, ...commandOf(edge) }));
    const best = pairs.find((pair) => this.#isAllowed(pair.prefix.world, commandsOf(pair)));
    if (!best) return undefined;
    for (const [feature] of best.features) this.#counts.set(feature, (this.#counts.get(feature) ?? 0) + 1);
    const commands = commandsOf(best);
    for (const [client, edge] of this.#furtherCommands(best)) {
      const next = { client, ...commandOf(edge) };
      if (this.#isAllowed(best.prefix.world, [...commands, next])) commands.push(next);
    }
    const longestMs = Math.max(...best.edges.map((edge) => durationOf(commandOf(edge).send)));
    return { prefix: best.prefix, commands: this.#withOffsets(commands, longestMs) };
  }

  #furtherCommands({ edges, pool }: Pair): readonly (readonly [client: number, edge: ModelEdge])[] {
    const random = this.#random;
    // A further command may overwrite the evidence of a race, so some runs have only two clients.
    const clients = [...Array(random.chance(0.25) ? 2 : this.#clients).keys()];
    const reads = pool.filter(isRead);
    const draw = () => random.pick(reads.length > 0 && random.chance(0.3) ? reads : random.chance(0.4) ? edges : pool);
    const first = clients.map((client) => [client, edges[client] ?? draw()] as const);
    const readers = first.filter(([, edge]) => isRead(edge)).slice(0, 2);
    const sendAgain = readers.length === 0 && random.chance(0.3) ? random.shuffle(clients).slice(0, 2) : [];
    return [
      ...first.slice(2),
      ...Array.from({ length: REPEATED_READS }, () => readers).flat(),
      ...sendAgain.map((client) => [client, draw()] as const),
    ];
  }

  #withOffsets(commands: readonly ClientCommand[], commandMs: number): readonly ClientCommand[] {
    const random = this.#random;
    if (random.chance(0.5)) return commands;
    const inTicks = random.chance(0.35);
    const offset = () =>
      inTicks
        ? { ticks: random.integer(1, MAX_TICKS) }
        : { delayMs: Number((commandMs * random.next() ** random.integer(1, 2)).toFixed(2)) };
    return commands.map((command, at) => (at === 0 || at !== command.client ? command : { ...command, ...offset() }));
  }

  #pairsAt(path: ModelPath, at: number): readonly Pair[] {
    const random = this.#random;
    const prefix = at < path.edges.length ? pathBefore(path, at) : path;
    const pool = this.#poolOf(prefix, path.edges.slice(Math.max(0, at - 2), at + 3));
    const changing = pool.filter(changesState);
    return Array.from({ length: Math.min(PAIRS, 2 * pool.length ** 2) }).flatMap(() => {
      const first = random.pick(changing.length > 0 ? changing : pool);
      const sameType = changing.filter((edge) => edge !== first && edge.label === first.label);
      const others = sameType.length > 0 && random.chance(0.4) ? sameType : pool;
      const similar = () => this.#edgesOf(prefix, [this.#survey.mixer.vary(first.stimulus, prefix, random)]);
      const [second = first] = random.chance(0.15) ? [] : random.chance(0.25) ? similar() : [random.pick(others)];
      const conflict = this.#conflictOf(first, second);
      if (!conflict) return [];
      const { weight, features } = conflict;
      const rarity = features.reduce((sum, [each, share]) => sum + share / (1 + (this.#counts.get(each) ?? 0)), 0);
      // Each step of the prefix costs a request.
      const score = (weight * rarity * random.between(0.5, 1)) / (1 + at / 25);
      return { prefix, pool, edges: random.shuffle([first, second]), features, score };
    });
  }

  /** Draws commands for a state: the run's own steps around it, valid events of each type, and events at boundaries. */
  #poolOf(prefix: ModelPath, near: readonly ModelEdge[]): readonly ModelEdge[] {
    const survey = this.#survey;
    const random = this.#random;
    const valid = survey.eventTypes.flatMap((type) =>
      random.shuffle(survey.validEvents(type, prefix.world)).slice(0, 8),
    );
    const edges = this.#edgesOf(prefix, [...near.map(({ stimulus }) => stimulus), ...valid]);
    const compared = random.shuffle(edges.filter(({ comparisons }) => comparisons.length > 0)).slice(0, 3);
    const nudged = compared.flatMap((edge) => survey.boundaries.nudge(edge, random) || []);
    return [...new Set([...edges, ...this.#edgesOf(prefix, nudged)])];
  }

  #edgesOf({ world }: ModelPath, stimuli: readonly Stimulus[]): readonly ModelEdge[] {
    return stimuli.filter(isCommand).flatMap((stimulus) => this.#survey.graph.step(world, stimulus) ?? []);
  }

  /** Takes two commands in both orders. The features describe their conflict, from coarse to fine. */
  #conflictOf(a: ModelEdge, b: ModelEdge) {
    const { graph } = this.#survey;
    const lateA = graph.step(b.taken.world, a.stimulus);
    const lateB = graph.step(a.taken.world, b.stimulus);
    if (!lateA || !lateB) return undefined;
    const kind = kindOfConflict(a, b, lateA, lateB);
    const both = (part: 'label' | 'behaviour') => [`${a[part]}>${lateA[part]}`, `${b[part]}>${lateB[part]}`].sort();
    const equalFields = partsOfPayload(a.stimulus).flatMap(({ name, value }) =>
      partsOfPayload(b.stimulus).flatMap((other) => (other.value === value ? [name, other.name].sort().join() : [])),
    );
    const coarse = `${kind} ${both('label')} ${stimulusKey(a.stimulus) === stimulusKey(b.stimulus)}`;
    // Two commands of one type run the same code, so they race if only that code lacks a lock.
    const weight = WEIGHTS[kind] * (a.label === b.label ? 1.5 : 1);
    return {
      weight: weight * (a.isRefused || b.isRefused ? (kind === 'decide' ? 0.3 : 0.05) : 1),
      features: [
        [coarse, 0.3],
        [`${coarse} fields ${equalFields.sort()}`, 1],
        [`${coarse} ${both('behaviour')}`, 0.3],
      ] as const,
    };
  }
}

/** `lateA` is the command of `a` when it follows `b`, and `lateB` is the reverse. */
function kindOfConflict(a: ModelEdge, b: ModelEdge, lateA: ModelEdge, lateB: ModelEdge): keyof typeof WEIGHTS {
  if (a.label !== lateA.label || b.label !== lateB.label) return 'decide';
  if (lateA.taken.world.key !== lateB.taken.world.key) return 'overwrite';
  if (Object.keys(a.taken.seen.context ?? {}).some((field) => field in (b.taken.seen.context ?? {})))
    return 'shareField';
  if (changesState(a) && changesState(b)) return 'bothChange';
  return changesState(a) || changesState(b) ? 'oneChanges' : 'none';
}
