import { specification } from '@synod/machines/raft';
import { simulate } from '@synod/simulator';

const { violations } = simulate(specification, { seed: 42, nodes: 5, faults: ['partition', 'crash'] });
console.log(violations); // []
