import { useEffect, useState } from 'preact/hooks';
import type { ChartLine } from '../../../src/model/system/machine-guide.ts';
import { CodeLink } from '../app/code-link.tsx';
import { shownMachine } from './connection.ts';
import { ask, codeVersion } from './questions.ts';

/** All links of a chart share one question. */
let asked: { readonly key: string; readonly lines: Promise<readonly ChartLine[]> } | undefined;

/** Links to a state or a transition of the shown chart. Shows nothing unless the line is certain. */
export function ChartLink({ part }: { part: string }) {
  const machine = shownMachine.value;
  const version = codeVersion.value;
  const key = JSON.stringify([version, machine?.id, machine?.chart.id]);
  const [known, setKnown] = useState<{ readonly key: string; readonly lines: readonly ChartLine[] }>();
  useEffect(() => {
    if (!machine || version === undefined) return;
    if (asked?.key !== key) asked = { key, lines: ask({ about: 'lines', actor: machine.id }) };
    asked.lines.then(
      (lines) => setKnown({ key, lines }),
      () => (asked = undefined),
    );
  }, [key, part]);
  const found = known?.key === key && known.lines.find((each) => each.part === part);
  return found ? <CodeLink position={{ ...found, column: 1 }} isShort /> : null;
}
