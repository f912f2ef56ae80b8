import { entities } from '@synod/entities';
import type { LogEntry } from '@synod/runtime';
import type { Versions } from '@synod/statechart/internal/host';
import { type Shape, shapeOf } from '../../shapes.ts';
import { Fleet, type Instance } from '../entities/fleet.ts';
import type { SimulatedWorld } from '../world.ts';
import { ATTEMPT_MS, fieldsOf, jobMachine, jobMigration, type Provider, subscriptionMachine } from './machines.ts';
import { BillingOracle } from './oracle.ts';
import type { SubscriptionPlan } from './plan.ts';
import { type Release, Releases } from './releases.ts';

const KEEP_DONE_MS = 10_000;

/** The processes of the billing app, and the payment provider that they call. */
export class BillingFleet extends Fleet {
  declare readonly plan: SubscriptionPlan;
  readonly oracle: BillingOracle;
  readonly releases: Releases;
  /** The codes that any host has logged in this round. */
  readonly logged = new Set<string>();
  /** Whether a wrong version has run in this round. */
  hasMistake = false;
  /** Whether the provider answers each call. */
  isReliable = false;
  /** While it is set, the provider is slow. No call that begins then may be cut short. */
  drill: string | undefined;
  /** The number of such calls that are running. */
  slowCalls = 0;
  readonly #random = this.world.random('provider');

  constructor(world: SimulatedWorld, plan: SubscriptionPlan) {
    super(world, plan);
    this.oracle = new BillingOracle(world, plan.skewMs);
    this.releases = new Releases(world.random('releases'), plan.forms, plan.hasShapes);
    for (const node of plan.nodes) this.setClockError(node, this.#random.integer(-plan.skewMs, plan.skewMs));
  }

  protected override onLog(node: string, entry: LogEntry): void {
    this.logged.add(entry.code);
    this.world.count(`log: ${entry.code}`);
    if (!(this.hasMistake && entry.code === 'DELAY_INVALID')) super.onLog(node, entry);
  }

  protected override async open(instance: Instance): Promise<void> {
    const { plan, releases } = this;
    const { system, version, kinds } = instance;
    const store = this.storeCalls.wrap(this.storeOf(instance), instance);
    const options = { ...plan.options, ...(plan.store === 'replicated' && { url: null }), system, store, version };
    const shape = releases.shapeOf(version);
    const later = releases.all.slice(1, version);
    const limit = plan.limit === 'attempt' && { timeoutMs: ATTEMPT_MS };
    const machineOf = (each: Release['shape']) => subscriptionMachine(each, plan, this.#providerOf(instance));
    const subscriptions = await entities({
      ...options,
      name: 'subscription',
      machine: machineOf(shape),
      migrate: releases.migrationsOf(version),
      ...this.#shapesOf(version, (each) => shapeOf(machineOf(each.shape), fieldsOf(each.shape), each.defaults)),
      actors: { charge: { attempts: 3, concurrency: plan.concurrency, ...limit } },
      keepDoneMs: KEEP_DONE_MS,
    });
    kinds.set('subscription', subscriptions);
    const migrate = Object.fromEntries(
      later.map((each, at) => [at + 1, jobMigration(releases.shapeOf(at + 1), each.shape)]),
    );
    if (plan.hasJob) {
      const shapes = this.#shapesOf(version, (each) => shapeOf(jobMachine(each.shape), { times: 'list' }));
      kinds.set('job', await entities({ ...options, ...shapes, name: 'job', machine: jobMachine(shape), migrate }));
    }
    if (instance.phase === 'starting') instance.phase = 'open';
  }

  /** The shapes of a kind up to `version`, if the app has recorded them. */
  #shapesOf(version: number, record: (release: Release) => Shape): Versions {
    if (!this.plan.hasShapes) return { uncheckedShape: true };
    const shapes = this.releases.all.slice(0, version).map((release, at) => [at + 1, record(release)]);
    return { shapes: Object.fromEntries(shapes) };
  }

  #providerOf({ node, process, version }: Instance): Provider {
    const { world, oracle, plan } = this;
    const random = this.#random;
    const shape = this.releases.shapeOf(version);
    const { customer } = shape;
    const travel = async (carrier: Pick<typeof world, 'sleep'>) => {
      await carrier.sleep(random.between(0, random.pick([20, 200, 4_000])));
      if (this.isReliable) return;
      if (random.chance(0.01)) await new Promise(() => world.count('hanging charge'));
      if (random.chance(0.1)) throw new Error('simulated failure of the provider');
    };
    return {
      newKey: (context) => {
        const lacking = Object.keys(fieldsOf(shape)).find((name) => context[name] === undefined);
        if (plan.hasShapes) world.check('a context fits its shape', !!lacking && `${context.id} lacks ${lacking}`);
        return oracle.newInvoice(version);
      },
      charge: async (input, signal) => {
        if (process.isDead) return new Promise(() => {});
        const { drill } = this;
        world.note(`${node} charges period ${input.paid + 1} of ${input.id} with ${input.invoice}`);
        oracle.checkCall(input, version);
        if (plan.hasSchema) world.check('a context fits its schema', !input[customer] && JSON.stringify(input));
        if (!drill) await travel(world);
        const receipt = oracle.charge(input, this.now);
        if (!drill) return travel(process).then(() => receipt);
        this.slowCalls++;
        await world.sleep(random.between(12_000, 20_000));
        this.slowCalls--;
        // A state's timer also runs in the queue, which the log must then say.
        const isExplained = plan.limit === 'state' && world.counts['log: ENTITY_PROMISE_ABANDONED'];
        world.check(drill, signal.aborted && !isExplained && `${node} has aborted the charge of ${input.id}`);
        return receipt;
      },
    };
  }
}
