import { useEffect, useRef } from 'preact/hooks';
import { type AppLogEntry, isAppEvent } from '../../../src/model/app/log.ts';
import { hadEffect } from '../../../src/model/app/outcome.ts';
import { narrateAppEntry } from '../../../src/model/app/story.ts';
import type { ViolationReport } from '../../../src/model/narrator/report-types.ts';
import { formatTime } from '../../../src/model/time-text.ts';
import { currentEvent, selectAppEntry } from '../../state/app-events.ts';
import { appRuns } from '../../state/app-runs.ts';
import { timeUnit } from '../../state/narration.ts';
import { trace } from '../../state/store.ts';
import { verdicts } from '../../state/verdicts.ts';
import { CodeLink } from '../app/code-link.tsx';

/** Leaves out the starts and ends of actors, and XState's own events that did nothing. */
const isListed = (entry: AppLogEntry): boolean =>
  isAppEvent(entry) ? hadEffect(entry) || !entry.type.startsWith('xstate.') : trace.value.kind(entry.index) === 'note';

/** The steps of an app's failing run, each with a link to its transition. */
export function AppSteps({ report: { property, deciding } }: { report: ViolationReport }) {
  const [breaking] = property.at ?? [];
  const all = appRuns.value.flatMap((run) => run.entries);
  const stepOf = ({ index }: AppLogEntry) => trace.value.at(index);
  // A step in which nothing had an effect, such as a refused timer, is listed in full. Step 0 is the start.
  const covered = new Set([0, ...all.filter(isListed).map(stepOf)]);
  const entries = all
    .filter((entry) => entry.index === breaking || isListed(entry) || !covered.has(stepOf(entry)))
    .sort((a, b) => a.index - b.index);
  const culprit = useRef<HTMLLIElement>(null);
  useEffect(() => culprit.current?.scrollIntoView({ block: 'nearest' }), [entries.length]);
  const { sources = [], isStuck } = verdicts.value?.diagnosis ?? {};
  // No single step breaks a rule that demands progress.
  const mark = isStuck ? 'The run is still stuck here.' : 'The rule is broken here.';
  const whens = entries.map(({ index }) => formatTime(trace.value.at(index), timeUnit.value));
  return (
    <>
      <h3>The steps of this run</h3>
      <ol class="why-app-steps">
        {entries.map((entry, at) => {
          const { who, text, detail } = narrateAppEntry(entry);
          const isBreaking = entry.index === breaking;
          const isFirst = whens[at] !== whens[at - 1];
          const source = sources.find(({ record }) => isAppEvent(entry) && entry.steps.includes(record));
          return (
            <li key={entry.index} class={isBreaking ? 'culprit' : undefined} ref={isBreaking ? culprit : null}>
              <button
                type="button"
                class="why-step"
                aria-current={entry === currentEvent.value}
                onClick={() => selectAppEntry(entry)}
              >
                <span class="why-when">{isFirst && whens[at]}</span>
                <span>
                  <strong>{who}</strong> {text} {detail}{' '}
                  {isFirst && whens[at] === deciding?.when && <strong class="why-mark">It goes wrong here.</strong>}{' '}
                  {isBreaking && <strong class="why-mark">{mark}</strong>}
                </span>
              </button>
              {source && <CodeLink position={source} isShort />}
            </li>
          );
        })}
      </ol>
    </>
  );
}
