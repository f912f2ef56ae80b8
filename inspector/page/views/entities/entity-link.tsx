import { nodesByEntityType } from '../../state/entities.ts';
import { changeEntitySelection } from './selection.ts';

/** The name of another entity. It opens that entity, if a connected instance has its kind. */
export function EntityLink({ name, id }: { name: string; id: string }) {
  const text = <bdi>{`${name}/${id}`}</bdi>;
  if (!nodesByEntityType.value.has(name)) return text;
  return (
    <button type="button" class="text-link" onClick={() => changeEntitySelection({ name, id })}>
      {text}
    </button>
  );
}
