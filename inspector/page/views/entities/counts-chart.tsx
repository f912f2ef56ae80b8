import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { FIGURES_HEIGHT } from '../../../src/model/chart/boxes.ts';
import type { StateBox } from '../../../src/model/chart/drawing.ts';
import { chartSvgTree } from '../../../src/model/chart/picture.ts';
import { statesByPath } from '../../../src/model/dashboard/states.ts';
import { asOf, formatCount, isOldCount, pluralOf } from '../../../src/model/dashboard/words.ts';
import type { EntityFilter } from '../../../src/model/system/entity-scans.ts';
import { formatAge } from '../../../src/model/time-text.ts';
import { captureElement } from '../../pictures/picture.ts';
import { changeEntitySelection, entitySelection } from '../../state/entity-selection.ts';
import { type ElementSize, useElementSize } from '../../ui/element-size.ts';
import { SavePicture } from '../../ui/save-picture.tsx';
import { SvgPart } from '../charts/chart-svg.tsx';
import { useDrawing } from '../charts/layouts.ts';
import { chartOverride } from './selection.ts';
import { type DashboardProps, scanTime } from './summaries.ts';

/** The chart of an entity type, with the number of entities in each state. */
export function ChartCard(props: DashboardProps) {
  const { name, counts } = props;
  const frame = useRef<HTMLDivElement>(null);
  const bounds = useElementSize(frame);
  const [fits, setFits] = useState(true);
  const picture = () => captureElement(frame.current?.closest('main') ?? document.body, 'entities');
  return (
    <section class="dashboard-card counts-card" aria-label="Chart">
      <div class="dashboard-tools">
        {chartOverride.value ? (
          <button type="button" onClick={() => (chartOverride.value = undefined)}>
            Show all {pluralOf(name)}
          </button>
        ) : (
          <>
            <strong>
              All {pluralOf(name)}
              {counts?.result && asOf(counts.ageMs)}
            </strong>
            <span class="hint space">Click a state to list its {pluralOf(name)}.</span>
            {counts?.result && !isOldCount(counts.ageMs) && (
              <span class="hint">counted {formatAge(counts.ageMs)} ago</span>
            )}
            {!!counts?.estimate?.length && <span class="hint">estimated; may lack recent changes</span>}
            <button type="button" aria-pressed={fits} onClick={() => setFits(!fits)}>
              Fit
            </button>
          </>
        )}
        <SavePicture title="Entities" picture={picture} />
      </div>
      <div class="counts-frame" ref={frame}>
        {chartOverride.value ?? (bounds && <CountsChart {...props} {...{ bounds, fits }} />)}
      </div>
    </section>
  );
}

function CountsChart({
  name,
  overview: { chart },
  counts,
  bounds,
  fits,
}: DashboardProps & { bounds: ElementSize; fits: boolean }) {
  const states = statesByPath(chart);
  const selected = states.get(entitySelection.value.filter.state ?? '')?.id;
  const drawing = useDrawing(chart, [], true);
  const drawn = useMemo(() => {
    if (!drawing) return undefined;
    // The buttons of the states show their names.
    const boxes = drawing.boxes.map((box) => ({ ...box, key: '', folds: false }));
    const { attributes, children } = chartSvgTree({ ...drawing, boxes }, '', { active: selected ? [selected] : [] });
    return { attributes, picture: <SvgPart part={{ tag: 'g', attributes: { 'aria-hidden': 'true' }, children }} /> };
  }, [drawing, selected]);
  const host = useRef<HTMLDivElement>(null);
  useEffect(
    () => void host.current?.querySelector('.active')?.scrollIntoView({ block: 'nearest', inline: 'nearest' }),
    [drawn],
  );
  if (!drawing || !drawn) return <p class="empty">Drawing …</p>;
  const { viewBox, width, height } = drawn.attributes;
  const scale = fits ? Math.min(1, bounds.width / Number(width), bounds.height / Number(height)) : 1;
  return (
    <div ref={host} class={`chart counts-chart ${chart.root.transitions.length > 0 ? '' : 'frameless'}`}>
      {/* biome-ignore lint/a11y/useSemanticElements: SVG has no fieldset */}
      <svg
        role="group"
        aria-label={`States of ${name}`}
        viewBox={String(viewBox)}
        width={Number(width) * scale}
        height={Number(height) * scale}
      >
        {drawn.picture}
        {[...states].map(([path, { id, states: children }]) => {
          const box = drawing.boxes.find((each) => each.id === id);
          return (
            box && (
              <StateFigures
                key={id}
                {...{ box, path, counts }}
                isLeaf={children.length === 0 || box.folded !== undefined}
              />
            )
          );
        })}
      </svg>
    </div>
  );
}

interface FiguresProps extends Pick<DashboardProps, 'counts'> {
  readonly box: StateBox;
  readonly path: string;
  readonly isLeaf: boolean;
}

function StateFigures({ box: { key, x, y, width, height, header }, path, counts, isLeaf }: FiguresProps) {
  const { count = 0, parked = 0, since } = counts?.result?.states.find((state) => state.path === path) ?? {};
  const estimate = counts?.estimate?.find(([state]) => state === path)?.[1];
  const total = counts?.result ? formatCount(count) : estimate ? `≈${formatCount(estimate)}` : '–';
  const stay = since === undefined ? '' : `longest ${formatAge(scanTime(counts) - since)}`;
  const badge = `${formatCount(parked)} parked`;
  const badgeWidth = 7 * badge.length + 12;
  const top = header - FIGURES_HEIGHT[isLeaf ? 'leaf' : 'parent'];
  const left = isLeaf ? width / 2 : 12;
  return (
    <g class={isLeaf ? 'figures centred' : 'figures heading'} data-path={path} transform={`translate(${x} ${y})`}>
      <FilterButton label={`${path} ${total} ${stay}`} filter={{ state: path }}>
        <rect class="hit" width={width} height={isLeaf ? height : header} rx={7} />
        <text class="title" x={left} y={20}>
          {key}
        </text>
        <text class={count > 0 ? 'total' : 'total action'} x={left} y={top + 13}>
          {total}
          {!isLeaf && <tspan dx={8}>{stay}</tspan>}
        </text>
        {isLeaf && (
          <text class="action" x={left} y={top + 30}>
            {stay}
          </text>
        )}
      </FilterButton>
      {parked > 0 && (
        <FilterButton label={`${badge} in ${path}`} filter={{ state: path, status: 'parked' }}>
          <g
            class="parked-badge"
            transform={isLeaf ? `translate(${left} ${header - 8})` : `translate(${width - badgeWidth / 2 - 8} 6)`}
          >
            <rect x={-badgeWidth / 2} width={badgeWidth} height={19} rx={9.5} />
            <text y={13.5}>{badge}</text>
          </g>
        </FilterButton>
      )}
    </g>
  );
}

function FilterButton({
  label,
  filter,
  children,
}: {
  label: string;
  filter: EntityFilter;
  children: ComponentChildren;
}) {
  const choose = (event: Event) => {
    event.preventDefault();
    changeEntitySelection({ filter });
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: SVG has no button
    <g
      role="button"
      tabindex={0}
      aria-label={label}
      onClick={choose}
      onKeyDown={(event) => ['Enter', ' '].includes(event.key) && choose(event)}
    >
      {children}
    </g>
  );
}
