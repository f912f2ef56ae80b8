// The compiler removes types and renames the uses of imports. It prints the rest of an expression as it was written.

const namesByFile = new Map<string, ReadonlyMap<string, string>>();

/** Records the written name of each compiled use of an import in a module. */
export const noteWrittenNames = (file: string, names: ReadonlyMap<string, string>): void =>
  void namesByFile.set(file, names);

/** Matches `(0, _module.name)`, which is the callee of a call, and `_module.name`. */
const USE =
  /\(0 ?, ([\p{ID_Continue}$]+\.[\p{ID_Continue}$]+)\)|(?<![\p{ID_Continue}$]|[^.]\.)[\p{ID_Continue}$]+\.[\p{ID_Continue}$]+/gu;

/**
 * Restores the names in a text that quotes compiled code: `(0, _rules.isBig)(n)` becomes `isBig(n)`.
 * An import that modules name differently gets the name of its export.
 */
export const asWritten = (text: string): string =>
  text.replaceAll(USE, (whole, use: string = whole) => {
    const [name, other] = new Set([...namesByFile.values()].flatMap((names) => names.get(use) ?? []));
    return other === undefined ? (name ?? whole) : use.slice(use.indexOf('.') + 1);
  });
