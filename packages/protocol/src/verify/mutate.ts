import { assert, warnOnce } from '@synod/statechart/internal';
import type { Protocol } from '../define/protocol.ts';

/** A mutation that replaces guards, actions or delays of a protocol's machine, by name. */
export const replacing =
  (rules: Readonly<Record<string, unknown>>) =>
  (protocol: Protocol): Protocol => {
    const { machine } = protocol;
    const { guards, actions, delays } = machine.implementations;
    const own = { guards, actions, delays };
    const given: Record<string, Record<string, unknown>> = {};
    for (const [name, rule] of Object.entries(rules)) {
      const kind = Object.entries(own).find(([, named]) => name in named)?.[0];
      assert(kind !== undefined, `${protocol.name}: the chart names no rule "${name}"`);
      given[kind] = { ...given[kind], [name]: rule };
    }
    return { ...protocol, machine: machine.provide(given) };
  };

/** A mutation that makes these fields no longer durable, so a crash loses them. Any other name gets a warning. */
export const forgetting =
  (...fields: readonly string[]) =>
  (protocol: Protocol): Protocol => {
    const { name, durable } = protocol;
    for (const field of fields.filter((each) => !durable.includes(each)))
      warnOnce(
        'OPTION_UNKNOWN',
        `forgetting(${JSON.stringify(field)}) changes nothing in ${name}; its durable fields are [${durable}].`,
      );
    return { ...protocol, durable: durable.filter((field) => !fields.includes(field)) };
  };
