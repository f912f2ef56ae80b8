import { specification } from '@synod/machines/raft';
import { simulate } from '@synod/simulator/run';

const { violations } = simulate(specification, { seed: 1 });
console.log(violations); // []
