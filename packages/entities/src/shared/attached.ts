import { processWide } from '@synod/statechart/internal';

/** Returns a function that gives each object one value, which all copies of Synod in the process share under `name`. */
export function attached<Key extends object, Value>(name: string, create: (key: Key) => Value): (key: Key) => Value {
  const values = processWide(name, () => new WeakMap<Key, Value>());
  return (key) => {
    if (!values.has(key)) values.set(key, create(key));
    return values.get(key) as Value;
  };
}
