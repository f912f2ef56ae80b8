import { initialMembers, type SwimInput } from '@synod/machines/internal/swim';
import { specification as swim } from '@synod/machines/swim';
import type { Address, Specification } from '@synod/protocol';

/** The protocol period of all runs, in milliseconds. */
export const PERIOD_MS = 1_000;

/** Time from an unanswered ping to the suspicion: the period that began with the ping (§3.1). */
export const PROBE_MS = PERIOD_MS;

export const numberedNodeNames = (members: number): string[] =>
  Array.from({ length: members }, (_, index) => `n${index + 1}`);

/** A SWIM cluster whose members know each other from the start. It has no properties: only its events are measured. */
export function swimCluster(settings: Partial<SwimInput>): Specification {
  return {
    ...swim,
    simulations: [
      {
        name: 'measured',
        about: 'members that know each other from the start',
        nodes: { default: 10, min: 2, max: 10_000 },
        clients: { default: 0, min: 0, max: 0 },
        configure: ({ nodes }) => {
          const input = { ...initialMembers(numberedNodeNames(nodes)), periodMs: PERIOD_MS, ...settings };
          return {
            members: numberedNodeNames(nodes).map((node) => ({
              address: `swim@${node}` satisfies Address,
              role: 'member',
              input,
            })),
            properties: [],
            progress: { about: 'none', withinMs: 1, holds: () => true },
          };
        },
      },
    ],
  };
}
