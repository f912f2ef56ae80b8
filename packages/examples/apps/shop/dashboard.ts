import { startInspector } from 'synod/inspector';
import { publishTrace } from 'synod/inspector/publisher';
import { system } from './instance.ts';

// The dashboard has its own port on loopback. Its address works once, and gives read-only access.
const inspector = await startInspector();
const { publishUrl: url, publisherToken: token } = inspector;
publishTrace({ url, token, node: system.node, trace$: system.trace$, entities: { history: true } });
console.log(`The operator's dashboard is at ${inspector.newUrl()}`);
