import { EACH, type FieldIndex, nameOf, ownerOf } from './field-paths.ts';
import type { NewContexts } from './new-contexts.ts';

/** A nested key of another form, such as a date or a UUID, is data and no field. */
const FIELD_NAME = /^[A-Za-z_$][\w$]*$/;

/** A restored context lacks a field that the new machine always has. */
export class LackingFieldError extends Error {
  readonly paths: readonly string[];

  constructor(what: string, paths: readonly string[], remark = '', otherWay = '') {
    super(`${what} lacks ${paths.join(', ')}${remark}; add that in "context"${otherWay}`);
    this.paths = paths;
  }
}

/** Whether only steps add the items that have a field, because their list begins empty. */
function isInLaterItem(path: string, { all }: NewContexts): boolean {
  const lists = all.valuesAt(path.split(`.${EACH}.`)[0] as string);
  return lists.length > 0 && lists.every((list) => Array.isArray(list) && list.length === 0);
}

/**
 * Throws if a `restored` context lacks a field that each new one has. Describes those that a new one may lack too.
 * A step may remove a nested field, so that counts only if the `former` machine could begin without it.
 */
export function lackingFieldsOf(
  what: string,
  restored: FieldIndex,
  own: NewContexts,
  former: NewContexts | undefined,
): string[] {
  const required: string[] = [];
  const optional: string[] = [];
  for (const path of own.all.paths) {
    const owner = ownerOf(path);
    const name = nameOf(path);
    if (name === EACH || (owner !== '' && !FIELD_NAME.test(name))) continue;
    if (!restored.objects.get(owner)?.some((each) => !(name in each))) continue;
    if (own.all.valuesAt(path).every((value) => value === undefined)) continue;
    const presence = own.presenceOf(path);
    const isNew = former && !former.all.paths.has(path);
    const counts = owner === '' || (former && former.presenceOf(path) !== 'always' && !isInLaterItem(path, former));
    if (presence === 'always' && counts) required.push(path);
    else if (isNew || (owner === '' && presence === 'maybe undefined')) optional.push(path);
  }
  if (required.length > 0) throw new LackingFieldError(what, required);
  return optional.map((path) => `${what} lacks ${path}, which a new one gets from its input`);
}
