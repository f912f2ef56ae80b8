/** @module-tag slow */

import { check } from '@synod/checker';
import type { NodeView } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { Model } from '@synod/protocol/internal/verify';
import { expect, it } from 'vitest';
import { specification } from '../index.ts';
import type { SafraContext } from '../machine.ts';
import type { SafraMessage } from '../messages.ts';

/**
 * A state in the variables of EWD998PCal, whose messages have no sender and whose token stays in the network until it
 * is passed on.
 */
function variablesOf(nodes: readonly NodeView[], { inFlight }: NetworkView): string {
  return nodes
    .map(({ actor, value, context }) => {
      const { color, counter, token: held } = context as SafraContext;
      const inbox = inFlight.filter(({ to }) => to === actor).map(({ message }) => message as SafraMessage);
      const token = held ?? inbox.find((message) => message.type === 'Token');
      const pending = inbox.filter(({ type }) => type === 'Work').length;
      return `${Number(value === 'active')}${pending}${color[0]}${counter}${token ? `${token.color[0]}${token.q}` : ''}`;
    })
    .join();
}

it('three nodes reach the 321,370 states of EWD998PCal, and satisfy all properties', { tags: 'exhaustive' }, () => {
  const model = specification.models.find(({ name }) => name === 'pluscal') as Model;
  const seen = new Set<string>();
  const { distinct, properties } = check(
    { ...model.configure(3), within: (nodes, network) => Boolean(seen.add(variablesOf(nodes, network))) },
    specification.roles,
  );
  expect(properties.map(({ verdict }) => verdict)).toEqual(Array(5).fill('holds'));
  // As published in <https://github.com/tlaplus/Examples>: specifications/ewd998/manifest.json.
  expect(seen.size).toBe(321_370);
  expect(distinct).toBe(2_158_884);
});
