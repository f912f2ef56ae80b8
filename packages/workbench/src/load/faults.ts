import { type FaultOptions, pickFaultOptions } from '@synod/protocol/internal/verify';

export { type FaultOptions, pickFaultOptions, withFaults } from '@synod/protocol/internal/verify';

/** The fault budgets as command-line arguments. */
export const faultArguments = (options: FaultOptions): readonly string[] =>
  Object.entries(pickFaultOptions(options)).flatMap(([name, value]) =>
    value === true ? [`--${name}`] : [`--${name}`, `${value}`],
  );
