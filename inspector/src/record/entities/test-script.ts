import { SourceCode, sourceOf } from '@synod/protocol/internal/values';
import {
  type ActorStep,
  describeError,
  isError,
  stepOfEvent,
  type TimerStep,
  withCaller,
} from '@synod/statechart/internal';
import type { AnyEventObject, AnyMachineSnapshot } from 'xstate';
import { withClock } from '../clock.ts';
import { type MachineReplay, replayMachine } from '../replay.ts';
import { childOfResult, type EntitySource, type StoredStep } from './source.ts';
import { redacted, redactedActor } from './test-values.ts';

export const call = (name: string, ...args: unknown[]): string => sourceOf(new SourceCode(name, args));

export const snapshotCode = (path: string): string => `${call('run.actor', ...(path ? [path] : []))}.getSnapshot()`;

function replayStepOf(
  { target }: StoredStep,
  event: AnyEventObject,
  isTimer: boolean,
  send: unknown,
): ActorStep | TimerStep {
  const path = target.join('/');
  const child = childOfResult(event.type);
  if (isTimer) return { fire: event.type, ...(path && { of: path }) };
  if (child === undefined) return path ? stepOfEvent(send as AnyEventObject, path) : { send: send as AnyEventObject };
  const name = [...target, child].join('/');
  return event.type.startsWith('xstate.done.')
    ? { done: name, output: event.output }
    : { fail: name, error: event.error };
}

/** The result of a statement in the rehearsal. */
export interface Rehearsed {
  readonly code: string;
  readonly error?: string;
}

/**
 * Writes the statements that drive a copied test, and rehearses each on the app's machine, without effects.
 * The rehearsal shows which stored values a test cannot compute again, such as random ids.
 */
export class TestScript {
  /** False if the steps belong to another version of the machine. */
  readonly isRehearsed: boolean;
  hasCallers = false;
  drawsRandomNumbers = false;
  readonly #source: EntitySource;
  readonly #entity: string;
  #run: MachineReplay | undefined;

  constructor(source: EntitySource, id: string, version: number) {
    this.#source = source;
    this.#entity = source.actorName(id);
    this.isRehearsed = version === source.version;
  }

  /** Creates the entity, or restores the state after `step`. The code is the options of `replayMachine`. */
  start(step: StoredStep, from: 'input' | 'snapshot'): Rehearsed {
    const source = this.#source;
    const { input, actor } = step;
    const start =
      from === 'input'
        ? input !== undefined && redacted(source, { input })
        : { snapshot: redactedActor(source, actor) };
    const options = { entity: this.#entity, ...start };
    this.#run = undefined;
    return this.#rehearse(step, sourceOf(options, 0, 40), () => {
      this.#run = replayMachine(source.machine, options);
    });
  }

  /** Takes a step. `can` is the code that asks whether the entity accepts its event. */
  take(step: StoredStep, isTimer: boolean): Rehearsed & { readonly can: string | undefined } {
    const { event, by } = redacted(this.#source, { event: step.event as AnyEventObject, by: step.by });
    const [sent, written] =
      by === undefined ? [event, event] : [withCaller(event, by), new SourceCode('withCaller', [event, by])];
    this.hasCallers ||= by !== undefined;
    const can =
      step.outcome && /^(event|message)$/.test(step.kind) ? call(`${snapshotCode('')}.can`, written) : undefined;
    const taken = this.#rehearse(step, call('run.take', replayStepOf(step, event, isTimer, written)), () => {
      if (can && this.snapshot('')?.can(sent) !== step.outcome?.taken) {
        throw new Error('its guards decide differently');
      }
      this.#run?.take(replayStepOf(step, event, isTimer, sent));
    });
    const { outcome: _, further = [], ...cause } = step;
    const all = [taken, ...further.map((next) => this.take({ ...cause, ...next, by: undefined }, false))];
    return { ...all.find(({ error }) => error !== undefined), code: all.map(({ code }) => code).join(';\n'), can };
  }

  setContext(fields: object): string {
    this.#run?.setContext(fields);
    return `${call('run.setContext', fields)};`;
  }

  /** Undefined if the rehearsal has no such actor. */
  snapshot(path: string): AnyMachineSnapshot | undefined {
    try {
      return this.#run?.actor(path || undefined).getSnapshot();
    } catch {
      return undefined;
    }
  }

  #rehearse({ at }: StoredStep, code: string, statement: () => void): Rehearsed {
    const { random } = Math;
    Math.random = () => {
      this.drawsRandomNumbers = true;
      return random();
    };
    try {
      if (this.isRehearsed) withClock(() => Math.floor(at), statement);
      return { code };
    } catch (error) {
      return { code, error: isError(error) ? error.message : describeError(error) };
    } finally {
      Math.random = random;
    }
  }
}
