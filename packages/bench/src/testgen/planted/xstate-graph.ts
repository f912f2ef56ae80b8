import fc from 'fast-check';
import { type AnyEventObject, type AnyMachineSnapshot, transition } from 'xstate';
import { getShortestPaths } from 'xstate/graph';
import type { PlantedSystem } from './systems.ts';
import { createTrial, type TestingTool, type TrialStep } from './trial.ts';

const cases = (type: string, field: string, values: unknown[], rest = {}) =>
  values.map((value) => ({ type, [field]: value, ...rest }));
const plain = (...types: string[]) => types.map((type) => ({ type }));
const after = (ms: number, state: string) => ({ type: `xstate.after.${ms}.${state}`, ms });

/** The event cases: values on both sides of the model's guards. */
const EVENTS: Record<PlantedSystem['name'], AnyEventObject[]> = {
  expenses: [
    ...cases('ADD_ITEM', 'amount', [0, 50, 51, 1000, 1001], { receipt: true }),
    ...cases('ADD_ITEM', 'amount', [25, 26], { receipt: false }),
    ...cases('REMOVE_ITEM', 'index', [0, 1]),
    ...cases('APPROVE', 'role', ['employee', 'manager', 'finance']),
    ...cases('RETURN', 'reason', ['Wrong project', ' ']),
    ...cases('PAY', 'amount', [0, 25, 50, 1001]),
    ...plain('SUBMIT', 'WITHDRAW', 'CANCEL'),
  ],
  tickets: [
    ...cases('SET_QUANTITY', 'quantity', [0, 1, 1.5, 4, 8, 9]),
    ...cases('APPLY_CODE', 'code', ['SAVE20', ' save20 ', 'OTHER']),
    ...cases('ENTER_EMAIL', 'email', ['user@example.com', 'user@example']),
    ...cases('CHOOSE_DELIVERY', 'method', ['email', 'post']),
    ...cases('ENTER_POSTCODE', 'postcode', ['1234', '12345', '123456']),
    ...cases('ACCEPT_TERMS', 'accepted', [true, false]),
    ...cases('PAY', 'card', ['valid', 'declined']),
    ...plain('NEXT', 'BACK', 'START_OVER'),
  ],
  login: [
    ...cases('LOG_IN', 'password', ['Correct-Horse', 'wrong']),
    ...cases('ENTER_CODE', 'trustDevice', [true, false], { code: '482913' }),
    ...cases('ENTER_CODE', 'trustDevice', [true, false], { code: '000000' }),
    ...plain('RESEND_CODE', 'ACTIVITY', 'LOG_OUT', 'ADMIN_UNLOCK'),
    after(120_000, 'login.awaitingCode'),
    after(1_800_000, 'login.signedIn'),
    after(600_000, 'login.signedIn.active'),
    after(60_000, 'login.signedIn.idleWarning'),
    after(900_000, 'login.locked'),
  ],
};

/** Bounds the graph of `expenses`, where items and instalments multiply. */
const stopWhen = ({ context }: AnyMachineSnapshot) => context.paid > 25 || context.total > 1100;

const toStep = (event: AnyEventObject): TrialStep => event.ms ?? event;

/** Drops the paths that another path starts with, as `createTestModel` does. That function rejects `after`. */
function withoutPrefixes(paths: TrialStep[][]): TrialStep[][] {
  const prefixes = new Set(paths.flatMap((path) => path.map((_, length) => JSON.stringify(path.slice(0, length)))));
  return paths.filter((path) => !prefixes.has(JSON.stringify(path)));
}

/**
 * Extends the shortest path to each snapshot by each event case. Returns four rounds: one path for each source state,
 * event case and target state; one for each state and refused case; and the remaining paths of each kind.
 */
function planRounds({ name, machine }: PlantedSystem): TrialStep[][][] {
  const events = EVENTS[name];
  const rounds: TrialStep[][][] = [[], [], [], []];
  const seen = new Set<string>();
  const paths = getShortestPaths(machine, { events: (state) => events.filter((event) => state.can(event)), stopWhen });
  for (const { state, steps } of paths.sort((a, b) => a.weight - b.weight)) {
    // The first step is xstate.init.
    const prefix = steps.slice(1).map(({ event }) => toStep(event));
    for (const event of events) {
      const accepted = state.can(event);
      const key = JSON.stringify([state.value, event, accepted && transition(machine, state, event)[0].value]);
      rounds[(seen.has(key) ? 2 : 0) + (accepted ? 0 : 1)]?.push([...prefix, toStep(event)]);
      seen.add(key);
    }
  }
  return rounds.map(withoutPrefixes);
}

const plans = new WeakMap<PlantedSystem, TrialStep[][][]>();

/** Plays paths from `xstate/graph`. The seed shuffles the paths within each round. */
export const testWithXStateGraph: TestingTool = async (system, adapter, { requests, seed }) => {
  const rounds = plans.get(system) ?? planRounds(system);
  plans.set(system, rounds);
  const trial = createTrial(system, adapter, requests);
  for (const round of rounds) {
    if (trial.isOver()) break;
    const [paths = []] = fc.sample(fc.shuffledSubarray(round, { minLength: round.length }), { seed, numRuns: 1 });
    for (const path of paths) await trial.play(path);
  }
  return trial.result;
};
