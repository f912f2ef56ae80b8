import { describe, expect, it } from 'vitest';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import { general } from '../index.ts';
import type { GeneralMessage } from '../messages.ts';
import { attackConfiguration } from '../verify/specification.ts';

/** A night with three messengers, of which the first `arriving` get through, each `times` times. */
class Night extends ScriptedProcesses {
  constructor(arriving: number, times = 1) {
    super();
    const { members } = attackConfiguration({ messengers: 3 }, 0);
    for (const { address, role, input = {} } of members) this.add(address, role, general, input);
    for (let number = 1; number <= arriving; number++) {
      this.flying = this.flying.flatMap((each) => Array(times).fill(each));
      this.settle(({ message }) => (message as GeneralMessage).number === number);
    }
    for (const { address } of members) this.timeout(address, 'dawn');
  }
}

describe('the generals paradox', () => {
  it('the sender of the last messenger cannot tell whether it arrived', () => {
    const arrived = new Night(3);
    const captured = new Night(2);
    expect(captured.views[0]).toEqual(arrived.views[0]);
    expect(Object.values(arrived.states)).toEqual(['attacking', 'attacking']);
    expect(Object.values(captured.states)).toEqual(['attacking', 'staying']);
  });

  it('a messenger that arrives twice counts once', () => {
    expect(new Night(1, 2).views).toEqual(new Night(1).views);
  });
});
