import { useSignal } from '@preact/signals';
import type { DiagramSettings } from '../../../src/model/spacetime/settings.ts';
import { showsApp } from '../../state/app-runs.ts';
import { recording } from '../../state/store.ts';
import type { DiagramBinding } from './binding.ts';
import { changeDiagramSettings, diagramSettings } from './settings.ts';

/** The diagram's toolbar: filters and zoom. */
export function SpaceTimeTools({ binding }: { binding: DiagramBinding }) {
  const isOpen = useSignal(false);
  const { isFollowing } = binding;
  return (
    <>
      <div class="spacetime-tools">
        <button
          type="button"
          aria-expanded={isOpen.value}
          onClick={() => {
            isOpen.value = !isOpen.value;
          }}
        >
          Show{diagramSettings.value.hidden.size > 0 ? ` · ${diagramSettings.value.hidden.size} hidden` : ''}
        </button>
        <span class="space" />
        <Act label="Zoom out" text="−" act={() => binding.diagram.move((it) => it.zoom(1 / 1.5))} />
        <Act label="Zoom in" text="+" act={() => binding.diagram.move((it) => it.zoom(1.5))} />
        <Act label="Fit: show the whole run" text="Fit" act={() => binding.diagram.move((it) => it.fit())} />
        {!recording.value && (
          <button type="button" aria-pressed={isFollowing.value} onClick={() => binding.diagram.follow()}>
            Follow
          </button>
        )}
      </div>
      {isOpen.value && <Choices binding={binding} />}
    </>
  );
}

function Act({ label, text, act }: { label: string; text: string; act: () => void }) {
  return (
    <button type="button" aria-label={label} title={label} onClick={act}>
      {text}
    </button>
  );
}

const AXES: Readonly<Record<DiagramSettings['axis'], string>> = {
  time: 'time',
  busy: 'time without idle periods',
  order: 'order of events',
};

function Choices({ binding }: { binding: DiagramBinding }) {
  const { by, axis, timers, hidesQuiet } = diagramSettings.value;
  return (
    <fieldset class="spacetime-choices" aria-label="Diagram settings">
      <label>
        Lanes{' '}
        <select
          value={by}
          onChange={(event) => changeDiagramSettings({ by: event.currentTarget.value as DiagramSettings['by'] })}
        >
          <option value="node">{showsApp.value ? 'apps' : 'nodes'}</option>
          <option value="actor">actors</option>
        </select>
      </label>
      <label>
        Vertical axis{' '}
        <select
          value={axis}
          onChange={(event) => changeDiagramSettings({ axis: event.currentTarget.value as DiagramSettings['axis'] })}
        >
          {Object.entries(AXES).map(([id, words]) => (
            <option key={id} value={id}>
              {words}
            </option>
          ))}
        </select>
      </label>
      <Check label="timers" on={timers} change={(on) => changeDiagramSettings({ timers: on })} />
      <Check
        label="only lanes with messages"
        on={hidesQuiet}
        change={(on) => changeDiagramSettings({ hidesQuiet: on })}
      />
      <Types binding={binding} />
    </fieldset>
  );
}

/** The types of messages, the most frequent first. */
function Types({ binding }: { binding: DiagramBinding }) {
  void binding.version.value;
  const { types } = binding.diagram.spaceTime.marks;
  const { hidden } = diagramSettings.value;
  const sorted = [...types].sort(([a, many], [b, more]) => more - many || (a < b ? -1 : 1));
  return (
    <fieldset class="types" aria-label="Message types">
      {sorted.map(([type, count]) => (
        <Check
          key={type}
          label={type}
          count={count}
          on={!hidden.has(type)}
          change={(on) => {
            const others = [...hidden].filter((each) => each !== type);
            changeDiagramSettings({ hidden: new Set(on ? others : [...others, type]) });
          }}
        />
      ))}
    </fieldset>
  );
}

interface CheckProps {
  readonly label: string;
  readonly on: boolean;
  readonly count?: number;
  readonly change: (on: boolean) => void;
}

function Check({ label, on, count, change }: CheckProps) {
  return (
    <label>
      <input type="checkbox" checked={on} onChange={(event) => change(event.currentTarget.checked)} />
      <span>{label}</span>
      {count !== undefined && <span class="count">{count.toLocaleString('en')}</span>}
    </label>
  );
}
