import { inRole, type NodeView, type Property } from '@synod/protocol';
import { describeFirst, namesOf } from '../../_shared/evidence.ts';
import type { ClientContext } from '../client-context.ts';
import type { Key } from '../crypto.ts';
import type { ServiceContext } from '../service.ts';
import type { IntruderContext } from './intruder.ts';
import { MALLORY } from './realm.ts';

type Nodes = readonly NodeView[];

const contexts = <T>(nodes: Nodes, role: string): readonly T[] => inRole<T>(nodes, role).map(({ context }) => context);

/** The authenticators that clients have sent to services, each with its user. */
const sessionsOf = (nodes: Nodes) =>
  contexts<ClientContext>(nodes, 'client').flatMap(({ cname, sessions }) =>
    (sessions ?? []).map((each) => ({ ...each, cname })),
  );

/** The authenticators that services have accepted, each with its service. */
export const acceptancesOf = (nodes: Nodes) =>
  contexts<ServiceContext>(nodes, 'service').flatMap(({ sname, accepted }) =>
    (accepted ?? []).map((each) => ({ ...each, sname })),
  );

/** The properties exclude sessions in which the intruder takes part under its own name. */
const isHonest = ({ cname, sname }: { readonly cname: string; readonly sname: string }): boolean =>
  cname !== MALLORY && sname !== MALLORY;

const whoAndWhat = ({ cname, sname, id }: Readonly<Record<'cname' | 'sname' | 'id', string>>) =>
  `${cname} ${sname} ${id}`;

/** The keys that honest parties rely on. */
const honestKeys = (nodes: Nodes): readonly (Key | null | undefined)[] => [
  ...contexts<ClientContext>(nodes, 'client').flatMap(({ tgt, exchange }) => [
    tgt?.key,
    exchange?.sname === MALLORY ? null : exchange?.key,
  ]),
  ...sessionsOf(nodes)
    .filter(isHonest)
    .flatMap(({ key, subkey }) => [key, subkey]),
  ...acceptancesOf(nodes)
    .filter(isHonest)
    .map(({ subkey }) => subkey),
  ...contexts<ServiceContext>(nodes, 'service').map(({ key }) => key),
];

export const secrecy: Property = {
  name: 'Secrecy',
  about: 'The intruder never learns a key that honest users and services rely on.',
  source: '§1.1: the intruder knows no key of an honest user or service, and none that they share',
  kind: 'always',
  holds: (nodes) =>
    contexts<IntruderContext>(nodes, 'intruder').every(
      ({ keys }) => !honestKeys(nodes).some((key) => key && keys.includes(key)),
    ),
  evidence: (nodes) =>
    describeFirst(inRole<IntruderContext>(nodes, 'intruder'), ({ actor, context: { keys } }) => {
      const victims = nodes.filter((node) => honestKeys([node]).some((key) => key && keys.includes(key)));
      return (
        victims.length > 0 && {
          summary: `The intruder ${actor} knows a key of ${namesOf(victims)}.`,
          facts: victims.map(({ actor }) => ({ actor, label: 'key', value: 'known to the intruder', isWrong: true })),
        }
      );
    }),
};

/** Describes the first authenticator of an honest user that was accepted more often than it should be. */
const describeAcceptance = (nodes: Nodes, isWrong: (sent: number, accepted: number) => boolean) =>
  describeFirst(acceptancesOf(nodes).filter(isHonest), (one) => {
    const [sent = 0, accepted = 0] = [sessionsOf(nodes), acceptancesOf(nodes)].map(
      (all) => all.filter((each) => whoAndWhat(each) === whoAndWhat(one)).length,
    );
    const what =
      sent === 0
        ? `a request that ${one.cname} never made for it`
        : `the same request of ${one.cname} ${accepted} times`;
    const facts = [
      { label: `times made by ${one.cname}`, value: sent },
      { label: `times accepted by ${one.sname}`, value: accepted, isWrong: true },
    ];
    return isWrong(sent, accepted) && { summary: `The service “${one.sname}” has accepted ${what}.`, facts };
  });

export const authenticity: readonly Property[] = [
  {
    name: 'Client Authenticity',
    about: 'A service accepts a user only on a request that this user made for this service.',
    source: '§3.2.3: a service accepts a user only by an authenticator that this user made for this service',
    kind: 'always',
    holds: (nodes) => {
      const sent = new Set(sessionsOf(nodes).map(whoAndWhat));
      return acceptancesOf(nodes).every((each) => !isHonest(each) || sent.has(whoAndWhat(each)));
    },
    evidence: (nodes) => describeAcceptance(nodes, (sent) => sent === 0),
  },
  {
    name: 'Service Authenticity',
    about: 'A client trusts a service only if that service accepted its request and shares its key.',
    source: '§3.2.5: a client believes a service only if that has accepted this authenticator, and has the same subkey',
    kind: 'always',
    holds: (nodes) => {
      const accepted = new Set(acceptancesOf(nodes).map((each) => whoAndWhat(each) + each.subkey));
      return sessionsOf(nodes).every(
        (each) => !(each.subkey && isHonest(each)) || accepted.has(whoAndWhat(each) + each.subkey),
      );
    },
    evidence: (nodes) =>
      describeFirst(
        sessionsOf(nodes).filter(isHonest),
        (session) =>
          session.subkey !== null &&
          !acceptancesOf(nodes).some(
            (each) => whoAndWhat(each) === whoAndWhat(session) && each.subkey === session.subkey,
          ) &&
          `${session.cname} trusts ${session.sname}, which never accepted this request with this key.`,
      ),
  },
  {
    name: 'No Replay',
    about: 'A service accepts each request (authenticator) of a user only once.',
    source: '§3.2.3: a service accepts an authenticator once',
    kind: 'always',
    holds: (nodes) => {
      const accepted = acceptancesOf(nodes).map(whoAndWhat);
      return new Set(accepted).size === accepted.length;
    },
    evidence: (nodes) => describeAcceptance(nodes, (_, accepted) => accepted > 1),
  },
];

// The following reachability properties show that the safety properties do not hold vacuously.

export const authenticationCompletes: Property = {
  name: 'Mutual Authentication',
  about: 'In some run, an honest user and an honest service come to share a key.',
  source: '§3.2.5: an honest user and an honest service come to share a subkey',
  kind: 'sometimes',
  holds: (nodes) => sessionsOf(nodes).some((each) => isHonest(each) && each.subkey !== null),
};

export const servesIntruder: Property = {
  name: 'Intruder Is a User',
  about: 'In some run, a service accepts the intruder under its own name.',
  source: 'the intruder composes all three requests, and a service accepts it under its own name',
  kind: 'sometimes',
  holds: (nodes) => acceptancesOf(nodes).some(({ cname }) => cname === MALLORY),
};

export const trustsIntruder: Property = {
  name: 'Intruder Is a Service',
  about: "In some run, a user authenticates to the intruder's own service.",
  source: 'the intruder opens a ticket for its own service, and composes the answer',
  kind: 'sometimes',
  holds: (nodes) => sessionsOf(nodes).some(({ sname, subkey }) => sname === MALLORY && subkey !== null),
};
