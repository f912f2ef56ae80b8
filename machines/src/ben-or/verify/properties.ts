import { actorOf, inRole, type NodeView, type Property } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { describeFirstPair, namesOf } from '../../_shared/evidence.ts';
import type { BenOrContext } from '../context.ts';
import type { Bit } from '../messages.ts';

export const processesOf = (nodes: readonly NodeView[]) => inRole<BenOrContext>(nodes, 'process');

/**
 * Checks a condition for every decision, including those of crashed processes. Actors with the same name form one
 * consensus instance.
 */
const ofEachDecision =
  (holds: (decision: Bit, all: readonly BenOrContext[]) => boolean) =>
  (nodes: readonly NodeView[]): boolean => {
    const byName: Record<string, BenOrContext[]> = {};
    for (const { actor, context } of processesOf(nodes)) {
      const name = actorOf(actor);
      byName[name] = [...(byName[name] ?? []), context];
    }
    return Object.values(byName).every((all) => all.every(({ decision }) => decision === null || holds(decision, all)));
  };

export const safety: readonly Property[] = [
  {
    name: 'Agreement',
    about: 'No two processes decide different values.',
    source: 'Ben-Or: no two processes decide differently',
    kind: 'always',
    holds: ofEachDecision((value, all) => all.every(({ decision }) => decision === null || decision === value)),
    evidence: (nodes) =>
      describeFirstPair(
        processesOf(nodes),
        (one, other) =>
          actorOf(one.actor) === actorOf(other.actor) &&
          one.context.decision === 0 &&
          other.context.decision === 1 &&
          `${one.actor} has decided 0, but ${other.actor} has decided 1.`,
      ),
  },
  {
    name: 'Validity',
    about: 'A process decides only a value that some process started with.',
    source: 'Ben-Or: if all start with the same value, they decide that value',
    kind: 'always',
    holds: ofEachDecision((value, all) => all.some(({ initial }) => initial === value)),
  },
];

export const termination: StateProperty = {
  name: 'Termination',
  about: 'Some process decides in the end.',
  source: 'Fischer, Lynch and Paterson: some process decides in every admissible run',
  kind: 'eventually',
  holds: (nodes) => processesOf(nodes).some(({ context }) => context.decision !== null),
  evidence: (nodes) => `None of ${namesOf(processesOf(nodes))} ever decides.`,
};

export const decides = (value: Bit): Property => ({
  name: `Decides ${value}`,
  about: `In some run, a process decides ${value}.`,
  source: 'Fischer, Lynch and Paterson: a configuration is bivalent if both decisions can follow',
  kind: 'sometimes',
  holds: (nodes) => processesOf(nodes).some(({ context }) => context.decision === value),
});
