import { useSignal } from '@preact/signals';
import { shortenTimerNames } from '../../../src/model/store/record-text.ts';
import type { LabChoice, LabChoicePoint } from '../../../src/model/system/lab.ts';
import { pendingLabRequests, sendLabRequest } from '../../state/lab.ts';
import { seek } from '../../state/store.ts';
import { choiceCountText, filterChoices, groupChoices } from './filter.ts';

interface ChoicesProps {
  readonly branch: number;
  readonly at: number;
  readonly moment: LabChoicePoint;
  /** Whether the choices were computed for an earlier cursor position. Their buttons are then disabled. */
  readonly isStale: boolean;
}

/** Lists the possible next steps. */
export function ChoiceList({ branch, at, moment, isStale }: ChoicesProps) {
  const query = useSignal('');
  const { choices, ended, records } = moment;
  const shown = filterChoices(choices, query.value);
  return (
    <>
      <div class="choice-tools">
        {choices.length > 8 && (
          <input
            type="search"
            aria-label="Filter choices"
            placeholder="kind, node, text"
            value={query.value}
            onInput={({ currentTarget }) => {
              query.value = currentTarget.value;
            }}
          />
        )}
        {ended === undefined && (
          <span class="source">{choiceCountText(records, at, choices.length, shown.length)}</span>
        )}
      </div>
      {ended !== undefined && (
        <p class="ended">
          {ended} The run ends here. Earlier steps offer other choices.
          <button type="button" onClick={() => seek(at - 1)}>
            Go back one step
          </button>
        </p>
      )}
      <ul class="choices">
        {groupChoices(shown).map(([subject, row]) => (
          <Row
            key={row[0]?.id}
            subject={subject}
            choices={row}
            isOff={isStale || pendingLabRequests.value > 0}
            onTake={(choice) => sendLabRequest({ ask: 'take', branch, at, choice })}
          />
        ))}
      </ul>
    </>
  );
}

/** The button label for each kind of choice. */
const VERBS: Readonly<Record<string, string>> = {
  deliver: 'Deliver',
  drop: 'Lose',
  lose: 'Lose',
  duplicate: 'Duplicate',
  timer: 'Fire',
  request: 'Request',
  write: 'Write',
  crash: 'Crash',
  cutShort: 'Crash',
  loseDisk: 'Lose disk',
  restart: 'Restart',
  partition: 'Split',
  heal: 'Heal',
};

interface RowProps {
  readonly subject: string;
  readonly choices: readonly LabChoice[];
  readonly isOff: boolean;
  readonly onTake: (id: string) => void;
}

/** A row for one subject, such as a message, with a button for each of its choices, such as deliver or drop. */
function Row({ subject, choices, isOff, onTake }: RowProps) {
  const detail = choices.find((choice) => choice.detail)?.detail;
  return (
    <li class={choices.some(({ own }) => own) ? 'choice own' : 'choice'}>
      <span class="choice-text" title={shortenTimerNames(subject)}>
        {shortenTimerNames(subject)}
        {detail && <span class="source">{detail}</span>}
      </span>
      {choices.map(({ id, kind, text }) => (
        <button
          type="button"
          key={id}
          class={`verb ${kind}`}
          aria-label={`${VERBS[kind] ?? 'Take'}: ${shortenTimerNames(text)}`}
          disabled={isOff}
          onClick={() => onTake(id)}
        >
          {VERBS[kind] ?? 'Take'}
        </button>
      ))}
    </li>
  );
}
