/** @module-tag slow */

import type { ActorOutput } from '@synod/protocol/internal/host';
import { simulate } from '@synod/simulator';
import { judgeLive, SIMULATED_GUARANTEES, specificationOf } from '@synod/test-support/validator/simulated';
import { describe, expect, it } from 'vitest';
import { OutboxTracker } from '../src/replay/outbox.ts';

const to = 'b@n2';
const early: ActorOutput = { kind: 'send', to, message: { type: 'Early' }, early: true };
const late: ActorOutput = { kind: 'send', to, message: { type: 'Late' } };
/** Returns an output as the trace records it. */
const shown = ({ early: _, ...output }: Extract<ActorOutput, { kind: 'send' }>): ActorOutput => output;

/** An actor whose last step changed a durable field, and sends one message early and one late. */
function stepped(): OutboxTracker {
  const outbox = new OutboxTracker('a@n1');
  outbox.begin({}, false);
  outbox.push([{ field: 'count', kind: 'value', value: 1 }], [early, late]);
  return outbox;
}

describe('a message that is sent early', () => {
  it('may be sent before its step is durable, unlike other messages', () => {
    const outbox = stepped();
    expect(outbox.matchOutput(shown(early), false)).toBe(early);
    expect(() => outbox.matchOutput(late, false)).toThrow('before the writes of its step');
    outbox.durable({ fields: [{ field: 'count' }] } as never);
    expect(outbox.matchOutput(late, false)).toBe(late);
  });

  it('must be sent immediately', () => {
    const outbox = stepped();
    expect(outbox.missing()).toBe(early);
    expect(() => outbox.matchOutput(late, false)).toThrow('sends Late to b@n2, but its machine next sends Early');
    outbox.matchOutput(shown(early), false);
    expect(outbox.missing()).toBeUndefined();
  });

  it('is valid in the trace of a leader that sends entries while it writes them', async () => {
    const specification = await specificationOf('raft');
    const options = { simulation: 'parallel-writes', nodes: 3, seconds: 3, trace: true } as const;
    const { trace = [] } = simulate(specification, { ...options, faults: [] });
    expect(
      judgeLive(trace, specification, { transport: { ...SIMULATED_GUARANTEES, prompt: true } }).misfit,
    ).toBeUndefined();
    const { trace: troubled = [] } = simulate(specification, {
      ...options,
      faults: ['crash:high', 'disk:high', 'pause'],
    });
    expect(judgeLive(troubled, specification, { transport: SIMULATED_GUARANTEES }).misfit).toBeUndefined();
  });
});
