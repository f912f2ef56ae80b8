import type { ReportedDecision, ViolationReport } from '../../../src/model/narrator/report-types.ts';
import { showsApp } from '../../state/app-runs.ts';
import { lab, sendLabRequest, shownBranchId } from '../../state/lab.ts';
import { goToStoryLine, shownExplanation } from '../../state/narration.ts';
import { chosenViews } from '../../state/panes.ts';
import { verdicts } from '../../state/verdicts.ts';
import { Wrapped } from '../../ui/name.tsx';
import { CodeLink } from '../app/code-link.tsx';
import { AppSteps } from './app-steps.tsx';
import { Facts } from './evidence-panel.tsx';

const NOT_REPEATED =
  'The evidence needs the protocol that made this run. If it is not built in, give it with --module.';

/** The Why? view: the steps that matter for a violation, and where a mutant differs from the correct protocol. */
export function WhyView() {
  if (!shownExplanation.value) return null;
  if (showsApp.value) return <WhyOfApp report={shownExplanation.value} />;
  const { deciding, steps, stepsHeading } = shownExplanation.value;
  return (
    <section class="why" aria-label="Why">
      {!verdicts.value?.diagnosis && <p>{NOT_REPEATED}</p>}
      {deciding && <Decision deciding={deciding} />}
      {steps.length > 0 && <h3>{stepsHeading}</h3>}
      <ol>
        {steps.map((step) => (
          <li key={step.index} class={step.index === deciding?.index ? 'culprit' : undefined}>
            <button type="button" class="why-step" onClick={() => goToStoryLine(step)}>
              <span class="why-when">{step.when}</span> {step.text}
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}

function WhyOfApp({ report }: { report: ViolationReport }) {
  const { deciding, facts } = report;
  const rule = verdicts.value?.diagnosis?.definedAt;
  return (
    <section class="why why-app" aria-label="Why">
      {(facts.length > 0 || rule) && (
        <div class="why-head">
          <h3>What is wrong</h3>
          {rule && (
            <span class="why-when">
              Rule: <CodeLink position={rule} isShort />
            </span>
          )}
        </div>
      )}
      <Facts facts={facts} />
      <AppSteps report={report} />
      {deciding && <Decision deciding={deciding} />}
    </section>
  );
}

function showCorrectRun(): void {
  sendLabRequest({ ask: 'correctRun', branch: shownBranchId.value });
  // The lab lists both runs, so the user can switch between them.
  chosenViews.side.value = 'lab';
}

function Decision({ deciding }: { deciding: ReportedDecision }) {
  const { heading, text, other, instead, rows, note } = deciding;
  return (
    <>
      <div class="why-head">
        <h2>
          <button type="button" onClick={() => goToStoryLine(deciding)}>
            {heading}
          </button>
        </h2>
        {lab.value?.correctRun && (
          <button type="button" class="why-action" data-unpictured onClick={showCorrectRun}>
            Show the correct run
          </button>
        )}
      </div>
      {!showsApp.value && <p>{text}</p>}
      <table>
        <thead>
          <tr>
            <td />
            <th scope="col">This run</th>
            <th scope="col">{other}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ label, actual, expected }, at) => (
            <tr key={at}>
              <th scope="row">
                <Wrapped text={label} />
              </th>
              <td>
                <Wrapped text={actual} />
              </td>
              <td>
                <Wrapped text={expected} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {instead && (
        <p>
          <strong class="why-correct">{other}:</strong> {instead}
        </p>
      )}
      <p>{note}</p>
    </>
  );
}
