import type { TracedGuard } from '@synod/protocol/internal/trace';
import { valuePathText } from '../../../src/model/app/changes.ts';
import { guardVerdict } from '../../../src/model/app/guard-results.ts';
import { guardLabel } from '../../../src/model/app/outcome.ts';
import { previewOf } from '../../../src/model/values/shape.ts';
import { Wrapped } from '../../ui/name.tsx';
import { CodeLink } from './code-link.tsx';

/** A function's text in one line, without the parameters of an arrow function. */
const bodyOf = (code: string): string => code.replaceAll(/\s+/g, ' ').replace(/^\([^)]*\) ?=> ?/, '');

/** The guards of a step in order of evaluation, each with its code and the values that it read. */
export function AskedGuards({ guards }: { guards: readonly TracedGuard[] }) {
  if (guards.length === 0) return null;
  const rows = guards.map((guard, at) => ({ ...guard, ...guardVerdict(guards, at) }));
  return (
    <ul class="app-guards" aria-label="Guards">
      {rows.map(({ condition, text, passed, code, reads = [], definedAt }, at) => (
        <li key={at} class={passed === undefined ? undefined : passed ? 'guard-true' : 'guard-false'}>
          <p>
            <strong class="guard-name">{guardLabel(condition)}</strong>
            <strong class="guard-result">{text}</strong>
            {definedAt && <CodeLink position={definedAt} />}
          </p>
          {code !== undefined && <code class="guard-code">{bodyOf(code)}</code>}
          {reads.length > 0 && (
            <table aria-label={`Values that ${guardLabel(condition)} read`}>
              <tbody>
                {reads.map(({ path, value }, row) => (
                  <tr key={row}>
                    <th scope="row">
                      <Wrapped text={valuePathText(path)} />
                    </th>
                    <td>{previewOf(value)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          )}
        </li>
      ))}
    </ul>
  );
}
