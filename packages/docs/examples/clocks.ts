import { compareVectors, vectorReceive, vectorTick } from '@synod/clocks';

const sent = vectorTick({}, 'a');
const received = vectorReceive({}, sent, 'b');
console.log(compareVectors(sent, received)); // before
