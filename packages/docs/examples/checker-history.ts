import { judgeLinearizable, type Operation } from '@synod/checker/history';

// Each call of this counter returns the next number, so two clients cannot both get 1.
const counter = { initial: 0, apply: (count: unknown) => [Number(count) + 1, Number(count) + 1] as const };
const history: Operation[] = [
  { client: 'a', operation: 1, input: 'next', output: 1, invokedAt: 0, returnedAt: 5, outcome: 'returned' },
  { client: 'b', operation: 1, input: 'next', output: 1, invokedAt: 2, returnedAt: 7, outcome: 'returned' },
];
console.log(judgeLinearizable(counter, history).verdict); // no
