import { type Address, address, type Member } from '@synod/protocol';
import type { ExternalRequest } from '@synod/protocol/internal/verify';
import { drawKey, type Key } from '../crypto.ts';
import { KRBTGT } from '../messages.ts';

// The members of models and simulations.

/** The name of the intruder, as a user and as a service. */
export const MALLORY = 'mallory';

export const AS_ADDRESS = address('as', 'kdc');
export const TGS_ADDRESS = address('tgs', 'kdc');

export const clientAddress = (cname: string): Address => address('client', cname);
export const serviceAddress = (sname: string): Address => address('service', sname);

/** Derives a predictable key from a name, for models and simulations. The modelled intruder never guesses such keys. */
export const modelKeyFor = (name: string): Key => drawKey('model', name);

export const modelKeysFor = (names: readonly string[]): Readonly<Record<string, Key>> =>
  Object.fromEntries(names.map((name) => [name, modelKeyFor(name)]));

export const kdcMembers = (users: object, services: object): readonly Member[] => [
  { address: AS_ADDRESS, role: 'authenticationServer', input: { key: modelKeyFor(KRBTGT), keys: users } },
  { address: TGS_ADDRESS, role: 'ticketGrantingServer', input: { key: modelKeyFor(KRBTGT), keys: services } },
];

export const clientMember = (cname: string, input: object = {}): Member => ({
  address: clientAddress(cname),
  role: 'client',
  input: { cname, authenticationServer: AS_ADDRESS, ticketGrantingServer: TGS_ADDRESS, audit: true, ...input },
});

export const serviceMember = (sname: string, key: Key = modelKeyFor(sname)): Member => ({
  address: serviceAddress(sname),
  role: 'service',
  input: { sname, key, audit: true },
});

export const modelRequest = (to: Address, type: string, fields: object = {}): ExternalRequest => ({
  to,
  event: { type, ...fields },
});

export const loginRequest = (cname: string): ExternalRequest =>
  modelRequest(clientAddress(cname), 'kerberos.login', { key: modelKeyFor(cname) });
export const renewRequest = (cname: string): ExternalRequest => modelRequest(clientAddress(cname), 'kerberos.renew');

export const authenticateRequest = (
  cname: string,
  sname: string,
  at: Address = serviceAddress(sname),
): ExternalRequest => modelRequest(clientAddress(cname), 'kerberos.authenticate', { sname, address: at });
