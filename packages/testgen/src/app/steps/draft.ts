import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import {
  isEmptyInput,
  isSqlActor,
  logicKindOf,
  PARENT,
  type PureActorRef,
  type PureActorState,
  type PureStepResult,
  pathOf,
  pathTitle,
  stateTitle,
  toEmitEffect,
  VirtualEnvironment,
} from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { MachineViolation } from '../../properties/property.ts';
import { withoutCaller } from '../../steps/step.ts';
import { valueText } from '../../values/cycles.ts';
import { splitGuardedInput } from '../../values/guarded-input.ts';
import { eventsReleasedBy } from '../../world/only-after.ts';
import type { App } from '../model/app.ts';
import { type AppMember, activeActorsOf, type MemberInput } from '../model/member.ts';
import { appOptionsError } from '../model/options.ts';
import { REJECTION_EVENTS } from '../model/outside.ts';
import {
  type AppState,
  expiredTimersOf,
  type FakeCall,
  type FakeOutcome,
  type MemberStep,
  type MessageInFlight,
} from '../model/state.ts';
import { runFake } from './fakes.ts';
import { takeMemberStep } from './member-step.ts';
import { withReleased } from './only-after.ts';

/** The message that `sendToEntity` sends to `ENTITY_OUTBOX`. */
interface EntityMessage extends EventObject {
  readonly name: string;
  readonly id: string;
  readonly event: EventObject;
  readonly input?: unknown;
  readonly isOptional?: true;
}

export const NO_STOPPED_RECEIVERS = 'No event is sent to a stopped actor';

/** The maximum of equal messages, and of equal abandoned calls. Retries would otherwise pile them up without end. */
const MAX_COPIES = 2;

type Input = Omit<MemberInput, 'atMs' | 'isLate'>;

/** The state of an app during one step. It implements the guarantees of messages, `persist` and entities. */
export class AppDraft {
  readonly state: { -readonly [K in keyof AppState]: AppState[K] };
  readonly members: MemberStep[] = [];
  readonly violations: MachineViolation[] = [];
  /** How often the clock was read before the step. */
  readonly clockReads = VirtualEnvironment.clockReads;
  isFatal = false;
  readonly #app: App;

  /** `zone` has the possible times of the step. */
  constructor(app: App, state: AppState, zone = state.zone) {
    this.#app = app;
    // Unlike a spread, a literal gives all states one shape in V8.
    this.state = {
      input: state.input,
      run: state.run,
      due: state.due,
      released: state.released,
      worlds: state.worlds,
      calls: state.calls,
      sends: state.sends,
      messages: state.messages,
      shared: state.shared,
      down: state.down,
      expired: state.expired,
      zone,
      awaited: state.awaited,
      past: state.past,
      left: state.left,
    };
  }

  spend(what: keyof AppState['left']): void {
    const { left } = this.state;
    if (left[what] !== Infinity) this.state.left = { ...left, [what]: left[what] - 1 };
  }

  start(member: AppMember): void {
    const earlier = this.state.messages;
    this.run(member, this.#startOf(member));
    for (const { to } of this.state.messages.filter((each) => !earlier.includes(each)))
      if (to !== member && !to.isEntity)
        this.#app.assumptions.add(
          'outer',
          `The check assumes that ${to.name} is spawned before ${member.name}, which sends to it at its start. Otherwise the message can be lost.`,
        );
  }

  #startOf(member: AppMember): Input {
    const given = member === this.#app.main ? this.state.input : this.#app.inputs.get(member)?.[0];
    const { input, guards } = splitGuardedInput(given);
    return { action: { kind: 'start', input }, guards };
  }

  /** Steps a machine. If it fails, the runtime refuses the event or restarts the machine; plain XState stops it. */
  run(member: AppMember, input: Input): void {
    const failure = this.#attempt(member, input);
    if (!failure) return;
    this.violations.push(failure);
    if (member.name === '' || input.action.kind === 'start' || failure.kind === 'loop') this.isFatal = true;
    else if (input.action.kind !== 'send') this.#restart(member);
  }

  /** Lets a promise have its effect on the shared state. */
  perform(call: FakeCall): void {
    const { outcome, shared } = runFake(call, this.state);
    this.state.shared = shared;
    this.#release(call);
    this.state.calls = this.state.calls.flatMap((each) =>
      each !== call ? each : call.ref ? { ...call, outcome } : [],
    );
  }

  /** Lets SQL have its effect in the step that gives its result to the machine. */
  commit(call: FakeCall, inputOf: (outcome: FakeOutcome) => Input): void {
    const { outcome, shared } = runFake(call, this.state);
    this.run(call.member, inputOf(outcome));
    // After a failed step, the call starts again, and must not count twice.
    if (this.members[0]?.failure) return;
    this.state.shared = shared;
    this.#release(call);
  }

  #release({ member, releases }: Pick<FakeCall, 'member' | 'releases'>): void {
    this.state.released = withReleased(this.state, member, releases);
  }

  /** Ends a session, which also loses the later messages that are in flight in it. With `reorder`, there are none. */
  lose(message: MessageInFlight): void {
    if (!message.isAtRisk) this.spend('drops');
    const first = this.state.messages.indexOf(message);
    const isLost = ({ from, to, isAtRisk }: MessageInFlight, at: number) =>
      this.#app.options.reorder
        ? at === first
        : at >= first && from === message.from && to === message.to && isAtRisk === message.isAtRisk;
    this.state.messages = this.state.messages.filter((each, at) => !isLost(each, at));
  }

  deliver(message: MessageInFlight, input: Input): void {
    const { from, to, event, create, isOptional } = message;
    this.state.messages = this.state.messages.filter((each) => each !== message);
    const creates = create && !this.state.worlds.has(to);
    if (creates) this.run(to, { action: { kind: 'start', input: create.input } });
    const status = this.state.worlds.get(to)?.status;
    if (!to.isEntity || REJECTION_EVENTS.includes(event.type)) {
      if (status === 'active') this.run(to, input);
      return;
    }
    const [name, ...id] = to.name.split('/');
    const report = (type: string, code: string) => {
      // A message whose input stays with its new receiver becomes a dead letter.
      if (creates && status && !isOptional && !isEmptyInput(create.input)) return;
      this.#post({ from, to: from, event: { type, name, id: id.join('/'), event, code } as EventObject });
    };
    if (status !== 'active') return report('entity.undelivered', status ? 'ENTITY_DONE' : 'ENTITY_NOT_FOUND');
    if (this.#attempt(to, input)) return report('entity.undelivered', 'EVENT_REFUSED');
    if (isOptional || !from.machine.events.includes('entity.notTaken')) return;
    if (!to.hasTaken(this.members.at(-1)?.result as PureStepResult)) report('entity.notTaken', 'EVENT_NOT_TAKEN');
  }

  /** Crashes a node. Its messages may not have left yet, and those for it may be in its mailboxes. */
  crash(node: string): void {
    this.spend('crashes');
    this.state.messages = this.state.messages.flatMap((message) => {
      const ends = [message.from, message.to].filter((member) => member.node === node).length;
      if (ends === 0 || message.to.isEntity) return message;
      return ends === 2 ? [] : { ...message, isAtRisk: true };
    });
    this.state.down = [...this.state.down, node].sort();
    for (const member of this.state.worlds.keys()) {
      if (member.node !== node) continue;
      this.#abandonCalls(member, []);
      if (member.isDurable) continue;
      // Properties see a machine that is down in the state in which it will start.
      const { world } = takeMemberStep(member, undefined, { ...this.#startOf(member), atMs: this.state.zone.nowMs });
      if (world) this.state.worlds = new Map(this.state.worlds).set(member, world);
    }
  }

  restartNode(node: string): void {
    this.state.down = this.state.down.filter((each) => each !== node);
    for (const member of this.state.worlds.keys()) if (member.node === node) this.#restart(member);
  }

  #restart(member: AppMember): void {
    const world = this.state.worlds.get(member);
    this.#abandonCalls(member, []);
    this.state.sends = this.state.sends.filter((each) => each.member !== member);
    if (!member.isDurable) this.start(member);
    else if (world) for (const { ref } of activeActorsOf(world)) this.#beginCall(member, ref);
  }

  /** Steps a machine, or leaves it unchanged and returns its failure. */
  #attempt(member: AppMember, { action, guards, draw, sender }: Input): MachineViolation | undefined {
    const before = action.kind === 'start' ? undefined : this.state.worlds.get(member);
    const isLate = expiredTimersOf(this.state, member).length > 0 || Boolean(this.#app.options.lateMs);
    const taken = takeMemberStep(member, before, { action, guards, draw, sender, atMs: this.state.zone.nowMs, isLate });
    const { world, result, failure } = taken;
    this.members.push(taken);
    if (failure || !world || !result) return failure;
    this.state.worlds = new Map(this.state.worlds).set(member, world);
    for (const ref of result.born) this.#beginCall(member, ref);
    if (this.state.calls.length > 0) this.#abandonCalls(member, activeActorsOf(world));
    this.#route(member, result, action.kind === 'send' ? action.event.type : undefined);
    return undefined;
  }

  #route(from: AppMember, { sent, told, emitted }: PureStepResult, received: string | undefined): void {
    from.tellsParent ||= told.some(({ path }) => path === PARENT);
    for (const { path, event, isStopped } of sent) {
      if (event.type !== received) this.#app.noteSent(from, event.type, path);
      this.#app.coverage.used.add(NO_STOPPED_RECEIVERS);
      if (!isStopped) continue;
      const message = `"${event.type}" is sent to ${pathTitle(path) || stateTitle(from.machine.id)}, which has stopped.`;
      this.violations.push({ property: NO_STOPPED_RECEIVERS, kind: 'stopped', message, place: event.type });
    }
    for (const effect of emitted.map(({ event }) => toEmitEffect(event))) {
      if (effect.kind !== 'send' || effect.unfit) continue;
      for (const address of effect.to) this.#send(from, address, effect.message, received);
    }
  }

  #send(from: AppMember, address: string, message: EventObject, received: string | undefined): void {
    const forEntity = address === ENTITY_OUTBOX ? (message as EntityMessage) : undefined;
    const to = forEntity ? this.#app.entity(forEntity.name, forEntity.id) : this.#app.members.get(address);
    const name = forEntity?.name ?? address;
    if (!to)
      return this.#app.assumptions.add('outer', `Messages to ${name} are discarded, because it is not in "deploy".`);
    if (forEntity && !from.isEntity) throw appOptionsError(`${from.name} uses sendToEntity, so deploy it as an entity`);
    const event = withoutCaller(forEntity?.event ?? message);
    if (event.type !== received || to.machine !== from.machine) this.#app.noteSent(to, event.type, '');
    const isAtRisk = !forEntity && this.state.down.includes(to.node);
    const isCopy = (each: MessageInFlight) =>
      each.from === from && each.to === to && valueText(each.event) === valueText(event);
    const canBeLost = !forEntity && from.node !== to.node && (isAtRisk || this.#app.limits.drops > 0);
    if (canBeLost && this.state.messages.filter(isCopy).length >= MAX_COPIES)
      this.#app.assumptions.add('bounds', `At most ${MAX_COPIES} equal messages are in flight; further ones are lost.`);
    else
      this.#post({
        from,
        to,
        event,
        ...(isAtRisk && { isAtRisk }),
        ...(forEntity?.isOptional && { isOptional: true }),
        ...(forEntity && 'input' in forEntity && { create: { input: forEntity.input } }),
      });
  }

  /** Adds a message. The list is sorted by sender and receiver, so that equal states have equal keys. */
  #post(message: MessageInFlight): void {
    const channelOf = ({ from, to }: MessageInFlight) => `${from.name} ${to.name}`;
    const index = this.state.messages.findLastIndex((each) => channelOf(each) <= channelOf(message));
    this.state.messages = this.state.messages.toSpliced(index + 1, 0, message);
  }

  #beginCall(member: AppMember, ref: PureActorRef): void {
    const kind = logicKindOf(ref.logic);
    const releases = eventsReleasedBy(ref, member.payloads.options?.onlyAfter);
    if (kind !== 'promise' && kind !== 'other') return this.#release({ member, releases });
    const { fakes = {}, shared } = this.#app.options;
    const path = pathOf(ref);
    const isSql = isSqlActor(ref.logic);
    if (isSql && member.name !== '' && !member.isEntity)
      throw appOptionsError(`${member.name} uses fromSql, so deploy it as an entity`);
    const name = [path, ref.id, ref.src].find((each) => typeof each === 'string' && Object.hasOwn(fakes, each));
    const fake = fakes[name as string];
    if (!fake || !shared) this.#release({ member, releases });
    if (!fake) return;
    this.#app.coverage.used.add(name);
    const call = { member, path, input: ref.options.input, fake, ref, isSql, releases };
    // Without shared state, it does not matter when a fake runs.
    this.state.calls = [...this.state.calls, shared ? call : { ...call, outcome: runFake(call, this.state).outcome }];
  }

  /**
   * Detaches the calls whose actors are gone.
   * Stopping an actor does not undo its request, so they can still have their effect. Only SQL is rolled back.
   */
  #abandonCalls(member: AppMember, active: readonly PureActorState[]): void {
    const kept: FakeCall[] = [];
    for (const call of this.state.calls) {
      const isCopy = (each: FakeCall) =>
        !each.ref &&
        each.member === member &&
        each.path === call.path &&
        valueText(each.input) === valueText(call.input);
      if (call.member !== member || active.some(({ ref }) => ref === call.ref)) kept.push(call);
      else if (call.outcome || call.isSql) continue;
      else if (kept.filter(isCopy).length < MAX_COPIES) kept.push({ ...call, ref: undefined });
      else this.#app.assumptions.add('bounds', `At most ${MAX_COPIES} equal calls of stopped promises are pending.`);
    }
    this.state.calls = kept;
  }
}
