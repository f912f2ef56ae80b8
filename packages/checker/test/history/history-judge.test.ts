import type { SequentialObject } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { HistoryJudge, type HistoryJudgeLimits } from '../../src/history/history-judge.ts';

const register: SequentialObject<number, { write?: number }, number> = {
  initial: 0,
  apply: (state, { write = state }) => [write, write],
};

function start(limits?: HistoryJudgeLimits, object: SequentialObject = register) {
  const judge = new HistoryJudge(object, limits);
  const invoke = (client: string, input: object, operation = 1) =>
    judge.add(client, { type: 'operation.invoked', operation, input });
  const answer = (client: string, output: number, operation = 1) =>
    judge.add(client, { type: 'operation.returned', operation, output });
  const read = (output: number) => {
    invoke('reader', {});
    answer('reader', output);
  };
  return { judge, invoke, answer, read };
}

describe('a history so far', () => {
  it('is no pass before an operation has returned', () => {
    const { judge, invoke } = start();
    invoke('a', { write: 1 });
    expect(judge.judge()).toMatchObject({ isNotJudged: true, message: 'Not judged: no operation has returned.' });
  });

  it('lets an open write take effect at any time, but only once', () => {
    const { judge, invoke, read } = start();
    invoke('a', { write: 1 });
    read(0);
    read(1);
    expect(judge.judge().message).toBe('Holds for 3 operations (1 without an answer).');
    read(0);
    expect(judge.judge()).toMatchObject({ verdict: 'violated', operations: 4 });
    judge.giveUp('it is late');
    expect(judge.judge().message).toMatch(/^Violated within 4 operations\. Not linearizable/);
  });

  it('is violated when a write that was read fails', () => {
    const { judge, invoke, read } = start();
    invoke('a', { write: 1 });
    read(1);
    expect(judge.judge().verdict).toBe('holds');
    judge.add('a', { type: 'operation.failed', operation: 1 });
    expect(judge.judge().verdict).toBe('violated');
  });

  it('keeps an operation open if a restarted client uses its number again', () => {
    const { judge, invoke, answer } = start();
    invoke('a', { write: 1 });
    invoke('a', {});
    answer('a', 1);
    expect(judge.judge()).toMatchObject({ verdict: 'holds', operations: 2 });
  });

  it('is not judged past its limits, and says how far it held', () => {
    const long = start({ maxOperations: 3 });
    for (let count = 0; count < 5; count++) long.read(0);
    expect(long.judge.judge().message).toBe(
      'Not judged: the history has more than 3 operations. It held for the first 3 operations.',
    );
    const hard = start({ maxOperations: 100, maxStates: 2 });
    for (let count = 0; count < 5; count++) hard.read(0);
    expect(hard.judge.judge().message).toMatch(/^Not judged: for 5 operations, the search was stopped/);
  });

  it('is violated if it is impossible, also after answers that were not judged yet', () => {
    const impossible = start();
    impossible.read(0);
    impossible.answer('stranger', 0);
    expect(impossible.judge.judge()).toMatchObject({
      verdict: 'violated',
      message: expect.stringMatching(/impossible\. Operation \d+ of stranger ends, but was not invoked/),
    });
  });

  it('is not judged if the object throws', () => {
    const throwing = start(undefined, { initial: 0, apply: () => JSON.parse('') });
    throwing.read(0);
    expect(throwing.judge.judge().message).toMatch(/^Not judged: .*object threw/);
  });
});
