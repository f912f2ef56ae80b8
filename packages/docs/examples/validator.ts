import { specification } from '@synod/machines/raft';
import { createSystem } from '@synod/runtime';
import { validate } from '@synod/validator';

const system = await createSystem({ node: 'n1' });
system.trace$.pipe(validate(specification)).subscribe((event) => {
  if (event.type === 'misfit') console.error(event.misfit.code, event.misfit.message);
});
