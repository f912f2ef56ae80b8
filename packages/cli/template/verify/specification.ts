import { address, defineSpecification, type Property, upTo } from '@synod/protocol';
import { client } from '../client.js';
import { server } from '../server.js';

const SERVER = address('server', 'n0');

const clients = (count: number) => upTo(count).map((number) => address('client', `n${number}`));

/** One server, and a client on each of the other nodes. */
const members = (count: number) => [
  { address: SERVER, role: 'server' },
  ...clients(count).map((each) => ({ address: each, role: 'client', input: { server: SERVER } })),
];

const mutualExclusion: Property = {
  name: 'Mutual Exclusion',
  source: 'at most one client holds the resource',
  about: 'No two clients hold the resource at the same time.',
  kind: 'always',
  holds: (nodes) => nodes.filter(({ value }) => value === 'holding').length <= 1,
};

export const specification = defineSpecification({
  name: 'my-protocol',
  roles: { server, client },
  properties: [mutualExclusion],
  // `synod check`: every order of messages.
  models: [
    {
      name: 'once',
      about: 'Each client wants the resource once.',
      nodes: { default: 2, min: 1, max: 3 },
      configure: (count) => ({
        members: members(count),
        requests: clients(count).flatMap((to) => [
          { to, event: { type: 'acquire' } },
          { to, event: { type: 'release' } },
        ]),
      }),
    },
  ],
  // `synod sim`: random faults. `synod run`: real processes.
  simulations: [
    {
      name: 'rounds',
      about: 'Each client wants the resource once a second, for 200 ms.',
      configure: ({ nodes }) => ({
        members: members(nodes),
        requests: upTo(60).flatMap((second) =>
          clients(nodes).flatMap((to, index) => [
            { to, event: { type: 'acquire' }, atMs: 1_000 * second + 300 * index },
            { to, event: { type: 'release' }, atMs: 1_000 * second + 300 * index + 200 },
          ]),
        ),
      }),
    },
  ],
});
