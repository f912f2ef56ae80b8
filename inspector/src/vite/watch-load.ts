import { MODULE_LOADS } from '../record/module-load.ts';

/** The code of the set of files that drew a random value or read the clock while they loaded. */
export const DRAWING_FILES = "(globalThis[Symbol.for('synod.drawingFiles')] ??= new Set())";

/** A date that a module only stores calls none of the watched functions. */
const STORED_DATE = /^(?:export )?(?:const|let|var) (?:(?!=>|function).)*?\bnew Date\(\)/m;

/**
 * Makes a module note whether it draws while it loads, because a test loads it with other draws. It also counts its
 * loads under `id`, which a hot update does not change. All code stays on its line. The microtask ends the watch of a
 * module that throws or awaits.
 */
export function watchLoad(code: string, file: string, id = file): string {
  return `${code.replace(/^(#!.*\n)?/, '$&const __synodLoaded = __synodWatchLoad();')}
__synodLoaded();
function __synodWatchLoad() {
  const { Date, Math, Object, Symbol, Map, Set, Promise, Crypto, Performance } = globalThis;
  const note = () => ${DRAWING_FILES}.add(${JSON.stringify(file)});
  const [start, { now }, { getTime }, undoes] = [Date.now(), Date, Date.prototype, []];
  const watch = (owner, key, isDraw = () => true) => {
    const real = owner?.[key];
    if (typeof real !== 'function' || Object.isFrozen(owner)) return;
    const watched = (owner[key] = function (...args) {
      if (undoes.length > 0 && isDraw(this)) note();
      return real.apply(this, args);
    });
    undoes.push(() => owner[key] === watched && (owner[key] = real));
  };
  for (const owner of [Math, Date, Crypto?.prototype, Performance?.prototype])
    for (const key of ['random', 'now', 'randomUUID', 'getRandomValues']) watch(owner, key);
  const isNew = (date) => getTime.call(date) >= start && getTime.call(date) <= now();
  for (const key of Object.getOwnPropertyNames(Date.prototype))
    if (key !== 'constructor' && key !== 'toJSON') watch(Date.prototype, key, isNew);
  ${STORED_DATE.test(code) ? 'note();' : ''}
  const loads = (globalThis[Symbol.for('${MODULE_LOADS}')] ??= { counts: new Map() });
  const load = { module: ${JSON.stringify(id)} };
  load.number = (loads.counts.get(load.module) ?? 0) + 1;
  loads.counts.set(load.module, load.number);
  loads.current = load;
  undoes.push(() => loads.current === load && (loads.current = undefined));
  const end = () => undoes.splice(0).forEach((undo) => undo());
  Promise.resolve().then(end);
  return end;
}
`;
}
