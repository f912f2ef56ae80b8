import fc from 'fast-check';
import type { AnyMachineSnapshot } from 'xstate';
import type { PlantedSystem } from './systems.ts';
import { createTrial, type Lockstep, type TestingTool, type TrialStep } from './trial.ts';

type Command = fc.AsyncCommand<Pick<Lockstep, 'snapshot'>, Pick<Lockstep, 'step'>>;

/** Most commands fail their precondition and cost nothing, so a run is much shorter than this. */
const MAX_COMMANDS = 200;

/** A command for the given states. One in ten ignores this precondition, to test that the system refuses it. */
function command(
  states: string[],
  steps: fc.Arbitrary<TrialStep | ((model: AnyMachineSnapshot) => TrialStep)>,
): fc.Arbitrary<Command> {
  return fc.tuple(steps, fc.noBias(fc.nat(9))).map(([step, die]) => ({
    check: (model) => die === 0 || states.some((state) => model.snapshot().matches(state)),
    run: (model, real) => real.step(typeof step === 'function' ? step(model.snapshot()) : step),
  }));
}

const event = (type: string, fields: Record<string, fc.Arbitrary<unknown>> = {}) =>
  fc.record(fields).map((payload) => ({ type, ...payload }));
const mostly = <T>(usual: fc.Arbitrary<T>, other: fc.Arbitrary<T>) => fc.oneof({ arbitrary: usual, weight: 3 }, other);
const around = (...limits: number[]) => fc.constantFrom(...limits.flatMap((limit) => [limit - 1, limit, limit + 1]));

const amount = fc.oneof(around(0, 25, 50, 1000), fc.integer({ min: 1, max: 1500 }));

const COMMANDS: Record<PlantedSystem['name'], fc.Arbitrary<Command>[]> = {
  expenses: [
    command(['draft'], event('ADD_ITEM', { amount, receipt: fc.constant(true) })),
    command(['draft'], event('ADD_ITEM', { amount, receipt: fc.boolean() })),
    command(['draft'], event('REMOVE_ITEM', { index: fc.integer({ min: -1, max: 3 }) })),
    command(['draft'], event('SUBMIT')),
    command(['review'], event('WITHDRAW')),
    command(['review'], event('APPROVE', { role: fc.constantFrom('employee', 'manager', 'finance') })),
    command(
      ['review'],
      fc.constant((model: AnyMachineSnapshot) => ({
        type: 'APPROVE',
        role: model.matches('review.finance') ? 'finance' : 'manager',
      })),
    ),
    command(['review'], event('RETURN', { reason: mostly(fc.string(), fc.constantFrom('', ' ')) })),
    command(['approved'], event('PAY', { amount })),
    command(
      ['approved'],
      around(0).map((extra) => ({ context }: AnyMachineSnapshot) => ({
        type: 'PAY',
        amount: context.total - context.paid + extra,
      })),
    ),
    // A draft is cancelled only by the one in ten, or most claims would end before their review.
    command(['approved'], event('CANCEL')),
  ],
  tickets: [
    command(
      ['basket'],
      event('SET_QUANTITY', { quantity: mostly(fc.integer({ min: 1, max: 8 }), fc.constantFrom(-1, 0, 1.5, 9)) }),
    ),
    command(['basket'], event('APPLY_CODE', { code: fc.oneof(fc.constantFrom('SAVE20', ' save20 '), fc.string()) })),
    command(['basket'], event('NEXT')),
    command(['contact'], event('ENTER_EMAIL', { email: mostly(fc.emailAddress(), fc.string()) })),
    command(['delivery'], event('CHOOSE_DELIVERY', { method: fc.constantFrom('email', 'post') })),
    command(
      ['address'],
      event('ENTER_POSTCODE', {
        postcode: mostly(fc.stringMatching(/^\d{5}$/), fc.oneof(fc.stringMatching(/^\d{4,6}$/), fc.string())),
      }),
    ),
    command(['payment'], event('ACCEPT_TERMS', { accepted: mostly<boolean>(fc.constant(true), fc.constant(false)) })),
    command(['payment'], event('PAY', { card: fc.constantFrom('valid', 'declined') })),
    // BACK is rarer than the forward steps, so that runs reach the end of the wizard.
    fc.oneof(
      command(['contact', 'delivery', 'address', 'payment'], event('BACK')),
      command(['confirmed', 'failed'], event('START_OVER')),
    ),
  ],
  login: [
    command(['signedOut'], event('LOG_IN', { password: fc.constant('Correct-Horse') })),
    command(['signedOut'], event('LOG_IN', { password: fc.string() })),
    command(['awaitingCode'], event('ENTER_CODE', { code: fc.constant('482913'), trustDevice: fc.boolean() })),
    command(['awaitingCode'], event('ENTER_CODE', { code: fc.string(), trustDevice: fc.boolean() })),
    command(['awaitingCode'], event('RESEND_CODE')),
    command(['signedIn'], event('ACTIVITY')),
    command(['awaitingCode', 'signedIn'], event('LOG_OUT')),
    command(['locked', 'disabled'], event('ADMIN_UNLOCK')),
    command(['awaitingCode'], fc.oneof(around(120_000), fc.nat(120_000))),
    command(['signedIn'], fc.oneof(around(60_000, 600_000, 1_800_000), fc.nat(660_000))),
    command(['locked'], fc.oneof(around(900_000), fc.nat(900_000))),
  ],
};

/** Runs random command sequences with the machine as the model. Failures are not shrunk. */
export const testWithFastCheck: TestingTool = async (system, adapter, { requests, seed }) => {
  const trial = createTrial(system, adapter, requests);
  const sequences = fc.commands(COMMANDS[system.name], { maxCommands: MAX_COMMANDS, size: 'max' });
  const property = fc.asyncProperty(sequences, async (commands) => {
    await trial.test((lockstep) => fc.asyncModelRun(() => ({ model: lockstep, real: lockstep }), commands));
    return !trial.isOver();
  });
  const { errorInstance } = await fc.check(property, { seed, numRuns: requests, endOnFailure: true });
  if (!trial.isOver()) throw errorInstance;
  return trial.result;
};
