import type { GuardOutcome } from '@synod/statechart/internal';
import { Wrapped } from '../../ui/name.tsx';

/** A table of guard results, in order of evaluation. */
export function GuardTable({ guards }: { guards: readonly GuardOutcome[] }) {
  return (
    <table class="guards">
      <caption>Guards, in order of evaluation</caption>
      <thead>
        <tr>
          <th scope="col">condition</th>
          <th scope="col">result</th>
          <th scope="col">transition</th>
        </tr>
      </thead>
      <tbody>
        {guards.map(({ transition, condition, outcome }, at) => (
          <tr key={at} class={outcome ? 'held' : 'failed'}>
            <td>
              <Wrapped text={condition} />
            </td>
            <td>{outcome ? '✓ true' : '✗ false'}</td>
            <td>
              <Wrapped text={transition} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
