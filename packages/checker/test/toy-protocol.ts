import { defineProtocol } from '@synod/protocol';

const ANYTHING = { '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => ({ value }) } };

/** Defines a protocol that takes each event of its machine as a message, whatever its fields. */
export const toyProtocol = ((definition: Parameters<typeof defineProtocol>[0]) => {
  const types = (definition.machine.events as readonly string[]).filter((type) => !/^xstate\.|\*/.test(type));
  return defineProtocol({
    ...definition,
    messages: Object.fromEntries(types.map((type) => [type, ANYTHING])),
  } as never);
}) as unknown as typeof defineProtocol;
