import type { GuardOutcome } from '@synod/protocol/internal';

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
            <td>{condition}</td>
            <td>{outcome ? '✓ true' : '✗ false'}</td>
            <td>{transition}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
