import { isTaggedValue, type OmittedValue } from '../app/values.ts';
import { isOmitted, shapeOf } from './shape.ts';

export const isGetter = ({ text }: OmittedValue): boolean => text === '(getter)';

const isCycle = (value: unknown): boolean => isTaggedValue(value) && value.$ === 'cycle';

/** Whether `marker` replaces a part that was not recorded, and that part may equal `value`. */
export function mayStandFor(marker: unknown, value: unknown): boolean {
  if (isCycle(marker)) return isOmitted(value) || shapeOf(value).content !== undefined;
  if (!isOmitted(marker) || value === undefined) return false;
  if (isGetter(marker)) return true;
  if (isOmitted(value)) return marker.text === value.text && marker.count === value.count;
  const text = String(marker.text);
  if (text.endsWith('…')) return typeof value === 'string' && value.startsWith(text.slice(0, -1));
  return shapeOf(value).content !== undefined;
}
