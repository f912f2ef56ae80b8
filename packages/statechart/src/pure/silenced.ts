const SILENT_CONSOLE = new Proxy(console, { get: () => () => {} });

/** Wraps an action so that it prints nothing, because a search runs it many times. */
export const silenced =
  <TArgs extends unknown[]>(action: (...args: TArgs) => unknown) =>
  (...args: TArgs): void => {
    const original = globalThis.console;
    globalThis.console = SILENT_CONSOLE;
    try {
      action(...args);
    } finally {
      globalThis.console = original;
    }
  };
