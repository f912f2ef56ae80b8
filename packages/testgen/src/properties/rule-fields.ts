// A rule that reads a field which no context has compares `undefined`, and so often holds whatever the machine does.
import { isObject } from '@synod/protocol/internal/values';
import { tryReadProperty } from '../code/term.ts';
import type { Reference } from '../summary/reference.ts';
import { summaryOf } from '../summary/summary.ts';
import { memoizeWeak } from '../values/memoize.ts';
import type { MachineProperty } from './property.ts';

/** A field of a context, by its path from the state that a rule gets. */
interface ReadField {
  readonly owner: readonly string[];
  readonly field: string;
}

/** The context of the checked machine, or that of a deployed machine with a constant name. */
function fieldOf({ origin, path }: Reference): readonly ReadField[] {
  const at = path[1] === 'machines' ? 3 : 1;
  const keys = path.slice(1, at + 2).filter((key) => typeof key === 'string');
  const isOfContext = origin === 'argument' && path[at] === 'context' && keys.length === at + 1;
  return isOfContext ? [{ owner: keys.slice(0, -1), field: keys.at(-1) as string }] : [];
}

const fieldsReadBy = memoizeWeak((property: MachineProperty): readonly ReadField[] => {
  const functions = property.kind === 'leadsTo' ? [property.when, property.holds] : [property.holds];
  const reads = functions.flatMap((fn) => [...summaryOf(fn as never).reads.keys()]);
  return [...new Map(reads.flatMap(fieldOf).map((each) => [nameOf(each), each])).values()];
});

const nameOf = ({ owner, field }: ReadField): string => [...owner, field].join('.');

/** Records which of the fields that rules read some context has had. */
export class RuleFields {
  readonly #seen = new Set<ReadField>();
  /** The fields whose context has existed. */
  readonly #sought = new Set<ReadField>();

  see(properties: readonly MachineProperty[], state: object): void {
    for (const property of properties)
      for (const read of fieldsReadBy(property)) {
        if (this.#seen.has(read)) continue;
        const context = read.owner.reduce(tryReadProperty, state);
        if (isObject(context)) (read.field in context ? this.#seen : this.#sought).add(read);
      }
  }

  include(other: RuleFields): void {
    for (const read of other.#seen) this.#seen.add(read);
  }

  /** Describes each field that a rule reads, and that no context has had. `name` is for `accept` of the cases. */
  gapsOf(properties: readonly MachineProperty[]): readonly { rule: string; name: string; text: string }[] {
    return properties.flatMap((property) =>
      fieldsReadBy(property)
        .filter((read) => this.#sought.has(read) && !this.#seen.has(read))
        .map((read) => ({
          rule: property.name,
          name: `field:${nameOf(read)}`,
          text: `"${property.name}" reads ${nameOf(read)}, which no run has set; correct the name, or give the field an initial value.`,
        })),
    );
  }
}
