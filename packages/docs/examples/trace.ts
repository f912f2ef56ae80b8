import type { TraceRecord } from '@synod/protocol';
import { Recorder, spaceTime } from '@synod/trace';

const records: TraceRecord[] = [];
const recorder = new Recorder((record) => records.push(record));
recorder.deliver(5, recorder.send(0, 'client@a', 'server@b', { type: 'Ping' }));
console.log(spaceTime(records));
