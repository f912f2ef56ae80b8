const packages = new WeakMap<object, string>();
const byText = new Map<string, string>();

/** Returns the name of the package if a text is that of its stand-in, as a computed key gives it. */
export const packageOfStandInText = (text: string): string | undefined => byText.get(text);

/** Returns the name of the package if a value is its stand-in, or comes from that. */
export const packageOfStandIn = (value: unknown): string | undefined => packages.get(value as object);

/** Returns a stand-in for a package that Node cannot load. Each field, call and `new` gives another stand-in. */
export function packageStandIn(name: string): object {
  const parts = new Map<string, object>();
  const part = (key: string): object => {
    if (!parts.has(key)) parts.set(key, packageStandIn(name));
    return parts.get(key) as object;
  };
  const target = Object.setPrototypeOf(class StandIn {}, {
    __proto__: Function.prototype,
    __esModule: true,
    [Symbol.toPrimitive]: (hint: string) => (hint === 'number' ? 0 : `(${name})`),
    *[Symbol.iterator]() {},
    toString: () => `(${name})`,
    // biome-ignore lint/suspicious/noThenProperty: both `await call()` and `call().then(…)` must work
    then(resolve: unknown, reject: unknown) {
      if (isFromAwait(resolve, reject)) resolve(settled);
      return part('then');
    },
  });
  const handler: ProxyHandler<object> = {
    get: (_, key) => (typeof key === 'symbol' || key in target ? target[key] : part(key)),
    apply: () => part('()'),
    // A class of the app may extend a stand-in.
    construct: (_, __, made) => (packages.has(made) ? part('()') : Object.create(made.prototype)),
  };
  const standIn = new Proxy(target, handler);
  const settled = new Proxy(target, { ...handler, get: (_, key) => (key === 'then' ? undefined : standIn[key]) });
  packages.set(standIn, name).set(settled, name);
  byText.set(String(standIn), name);
  return standIn;
}

/** `await` passes two native functions. The callbacks of the app do not run, because a stand-in has no real result. */
const isFromAwait = (resolve: unknown, reject: unknown): resolve is (value: unknown) => void =>
  [resolve, reject].every((each) => typeof each === 'function' && !each.name && /\[native code\]/.test(String(each)));
