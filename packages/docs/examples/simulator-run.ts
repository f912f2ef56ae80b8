import { specification } from '@synod/machines/raft';
import { simulate } from '@synod/simulator/run';

const { violation } = simulate(specification, { seed: 1 });
console.log(violation ?? 'All properties hold.');
