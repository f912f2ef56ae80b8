import type { Address, CheckConfiguration } from '@synod/protocol';
import type { StepProperty } from '@synod/protocol/internal/define';
import type { HostStep, Stepper } from '@synod/protocol/internal/host';
import {
  addWarning,
  auditMessage,
  auditStep,
  isAccepted,
  NO_WARNINGS,
  type PropertyFields,
  type ProtocolWarning,
} from '@synod/protocol/internal/verify';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { ModelActor } from './actor.ts';
import { DependenceProbe, type FixedValue } from './dependence.ts';
import { fieldsOf } from './exact-keys.ts';
import type { StepAudit } from './step-audit.ts';
import type { VariantScope } from './variants.ts';

/** The warnings and fixed values of a check. All its searches add to the same lists. */
export interface AuditFindings {
  readonly warnings: ProtocolWarning[];
  readonly fixed: FixedValue[];
  readonly fields?: PropertyFields;
}

/** The parts of a state space that an audit reads. */
interface AuditedSpace {
  readonly configuration: CheckConfiguration;
  readonly actors: readonly ModelActor[];
  readonly scope: VariantScope;
  index(address: Address): number | undefined;
}

const auditedOf = ({ address, member, protocol }: ModelActor) => ({ address, role: member.role, protocol });

/** Finds the warnings about an actor's steps and messages, and the fixed values on which its steps depend. */
export class ActorAudit implements StepAudit {
  readonly #space: AuditedSpace;
  readonly #actor: ReturnType<typeof auditedOf>;
  readonly #warnings: ProtocolWarning[];
  readonly #probe: DependenceProbe;
  /** By receiver and the exact contents of a message: its warning, if it has one. */
  readonly #judged = new Map<string, ProtocolWarning | undefined>();
  /** The steps that have read the system's clock or random numbers. Repeating them would show nothing. */
  readonly #impure = new WeakSet<HostStep>();

  constructor(space: AuditedSpace, actor: ModelActor, { warnings, fixed }: AuditFindings) {
    this.#space = space;
    this.#actor = auditedOf(actor);
    this.#warnings = warnings;
    this.#probe = new DependenceProbe(actor, space.configuration.ignored, fixed);
  }

  /** Executes the step for an event of this type, or the start. */
  execute(event: string | undefined, execute: () => HostStep): HostStep {
    let isImpure = false;
    const step = auditStep(this.#actor, event, execute, (warning) => {
      if (isAccepted(this.#space.configuration, warning)) return;
      isImpure = true;
      addWarning(this.#warnings, warning);
    });
    if (isImpure) this.#impure.add(step);
    return step;
  }

  probeStart(step: HostStep, seed: number, start: (seed: number) => HostStep): void {
    if (!this.#impure.has(step)) this.#probe.ofStart(step, seed, start);
  }

  probeStep(step: HostStep, before: AnyMachineSnapshot, event: EventObject, stepper: Stepper): void {
    if (!this.#impure.has(step)) this.#probe.ofStep(step, before, event, stepper);
  }

  /** Judges the messages of a step. Returns `NO_WARNINGS` if the model has this property, and the step violates it. */
  judge(step: HostStep): StepProperty[] {
    const { actors, scope, configuration } = this.#space;
    let hasWarning = this.#impure.has(step);
    for (const output of step.outputs) {
      if (output.kind !== 'send') continue;
      const { to, message } = output;
      const receiver = actors[this.#space.index(to) ?? -1];
      // A message to a non-member has no key: it is in no state, and reading it could change how states are compared.
      const key = receiver && `${to} ${scope.keys.contents(fieldsOf(message, message.constructor))}`;
      const isKnown = key !== undefined && this.#judged.has(key);
      const warning = isKnown
        ? this.#judged.get(key)
        : auditMessage(this.#actor, to, receiver && auditedOf(receiver), message);
      if (key && !isKnown) this.#judged.set(key, warning);
      if (!warning || isAccepted(configuration, warning)) continue;
      addWarning(this.#warnings, warning);
      hasWarning = true;
    }
    return hasWarning && configuration.properties.includes(NO_WARNINGS) ? [NO_WARNINGS] : [];
  }
}
