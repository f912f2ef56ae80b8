import type { Protocol } from '@synod/protocol';
import { machineClassOf } from '@synod/statechart/internal';

interface Extension extends Pick<Protocol, 'name' | 'messages'> {
  readonly on: Readonly<Record<string, { readonly actions: string }>>;
  readonly always?: readonly { readonly guard: string; readonly actions: string }[];
  readonly guards?: object;
  readonly actions: object;
}

/** A protocol with further transitions at the root of its chart. All of its own rules stay as they are. */
export function extendProtocol(
  protocol: Protocol,
  { name, messages, on, always = [], guards, actions }: Extension,
): Protocol {
  const { config, implementations: own } = protocol.machine;
  const machine = new (machineClassOf(protocol.machine))(
    { ...config, on: { ...config.on, ...on }, always: [config.always ?? [], always].flat() },
    { ...own, guards: { ...own.guards, ...guards }, actions: { ...own.actions, ...actions } },
  );
  return { ...protocol, name, machine, messages: { ...protocol.messages, ...messages } };
}
