import type { Address, Message, Protocol } from '@synod/protocol';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import { specification } from '../verify/specification.ts';

export const p1 = 'proposer@p1' as const satisfies Address;
export const p2 = 'proposer@p2' as const satisfies Address;
export const a1 = 'acceptor@a1' as const satisfies Address;
export const a2 = 'acceptor@a2' as const satisfies Address;
export const a3 = 'acceptor@a3' as const satisfies Address;
export const l1 = 'learner@l1' as const satisfies Address;
export const l2 = 'learner@l2' as const satisfies Address;

/** Two proposers, three acceptors and two learners, whose messages and timeouts are controlled by the test. */
export class Ensemble extends ScriptedProcesses {
  constructor() {
    super();
    const acceptors = [a1, a2, a3] as const;
    const proposers = [p1, p2] as const;
    const learners = [l1, l2] as const;
    const { roles } = specification;
    for (const each of acceptors) this.add(each, 'acceptor', roles.acceptor as Protocol, { learners });
    for (const each of proposers) this.add(each, 'proposer', roles.proposer as Protocol, { acceptors });
    for (const each of learners)
      this.add(each, 'learner', roles.learner as Protocol, { acceptors, proposers, learners });
  }

  propose(proposer: Address, value: string): void {
    this.take(proposer, { type: 'proposer.propose', value, at: 0 } as never);
  }

  /** The messages in flight to `to`. */
  to(to: Address): readonly Message[] {
    return this.flying.filter((flying) => flying.to === to).map(({ message }) => message);
  }

  /** A field of an actor's context. */
  field(actor: Address, name: string): unknown {
    const view = this.views.find((each) => each.actor === actor);
    return (view?.context as Record<string, unknown> | undefined)?.[name];
  }
}
