import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { activeStates } from '../../../src/model/chart/active.ts';
import { statesIn } from '../../../src/model/chart/states.ts';
import { hasVisibleState } from '../../state/actor-status.ts';
import { abbreviateNodes } from '../../state/matrix.ts';
import { SourceLink, triggerLabel } from '../charts/transition-note.tsx';
import { type MachineRole, openedState, roles } from './roles.ts';

/** Details of the selected state: its actors, actions, transitions and child states. */
export function StateDetails() {
  const role = roles.value.find(({ key }) => key === openedState.value?.role);
  const state = role && statesIn(role.chart.root).find(({ id }) => id === openedState.value?.state);
  return role && state ? <Panel key={`${role.key} ${state.id}`} role={role} state={state} /> : null;
}

function Panel({ role, state }: { role: MachineRole; state: ChartState }) {
  const host = useRef<HTMLElement>(null);
  // Not `useEffect`: it runs later, and a key press could move the focus first.
  useLayoutEffect(() => {
    const before = document.activeElement;
    host.current?.focus();
    return () => {
      if (before instanceof SVGElement) before.focus();
    };
  }, []);
  const close = (): void => {
    openedState.value = undefined;
  };
  const { root } = role.chart;
  return (
    <section
      class="state-details"
      aria-label={`Details of ${state.key}`}
      tabIndex={-1}
      ref={host}
      onKeyDown={({ key }) => key === 'Escape' && close()}
    >
      <button type="button" data-unpictured onClick={close}>
        Close
      </button>
      <State role={role} state={state} />
      {state !== root && root.transitions.length > 0 && (
        <details>
          <summary>In every state</summary>
          <Transitions chart={role.chart} state={root} />
        </details>
      )}
    </section>
  );
}

function State({ role, state }: { role: MachineRole; state: ChartState }) {
  const { key, description, source, entry, exit, invoke = [], states } = state;
  const here = role.members.filter(
    ({ actor, up }) => hasVisibleState(actor, up) && activeStates(role.chart, actor.state).includes(state.id),
  );
  const doings = { 'On entry': entry, Runs: invoke.map(({ src }) => src), 'On exit': exit };
  return (
    <div class="state-part">
      <p>
        <strong>{key}</strong> <span class="where">{abbreviateNodes(here.map(({ name }) => name))}</span>
      </p>
      {description && <p>{description}</p>}
      {source && <SourceLink source={source} />}
      {Object.entries(doings).map(
        ([when, names]) =>
          names.length > 0 && (
            <p key={when} class="quiet">
              {when}: {names.join(', ')}
            </p>
          ),
      )}
      <Transitions chart={role.chart} state={state} />
      {states.map((child) => (
        <State key={child.id} role={role} state={child} />
      ))}
    </div>
  );
}

/** Lists a state's transitions, starting with those that leave it. */
function Transitions({ chart, state }: { chart: Chart; state: ChartState }) {
  const elsewhere = ({ targets }: ChartTransition) => targets.filter((id) => id !== state.id);
  const all = state.transitions.toSorted((a, b) => elsewhere(b).length - elsewhere(a).length);
  return (
    <ul>
      {all.map((transition) => (
        <li key={transition.ref}>
          <b>{triggerLabel(transition)}</b> {transition.guard && <span class="guard-words">[{transition.guard}] </span>}
          {elsewhere(transition).map((id) => (
            <span key={id} class="where">
              → {id.replace(`${chart.id}.`, '')}{' '}
            </span>
          ))}
          <span class="quiet">{transition.description ?? transition.actions.join(', ')}</span>
        </li>
      ))}
    </ul>
  );
}
