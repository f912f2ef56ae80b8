import { ArgumentSchemas } from '@synod/statechart/internal/host';
import type { EntitiesOptions } from '../api/types.ts';
import { entityInvalidError } from '../shared/errors.ts';

/** The schemas of the machine's events and input, if it has any. @throws SynodError `ENTITY_INVALID`. */
export function readSchemas({
  machine,
  validate = true,
}: Pick<EntitiesOptions, 'machine' | 'validate'>): ArgumentSchemas | undefined {
  if (validate !== true)
    throw entityInvalidError(
      'option validate',
      "remove it. The machine's schemas always apply, so correct or remove those that must not",
    );
  return ArgumentSchemas.of(machine, { code: 'ENTITY_INVALID' });
}
