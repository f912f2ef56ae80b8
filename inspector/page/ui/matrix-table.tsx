import { memo } from 'preact/compat';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { faults } from '../state/faults.ts';
import { findSeenMember, isDisputed, type MembershipMatrix, type MembershipReporter } from '../state/matrix.ts';
import {
  canMarkNodes,
  chosenObserver,
  hoveredCell,
  markedNodes,
  memberSummaries,
  partitionLetter,
  toggleNodeMark,
} from '../state/membership.ts';
import { selectedNode, selectNode } from '../state/store.ts';
import { moveGridFocus } from './grid-focus.ts';
import { STATUS_SYMBOLS } from './legend.tsx';
import { Name } from './name.tsx';

/** Maximum number of rows and columns drawn. */
const MAX_SHOWN = 120;

/** A row for each observer, a column for each member; each cell and name can be reached by the arrow keys. */
export function MatrixTable({ matrix }: { matrix: MembershipMatrix }) {
  const host = useRef<HTMLDivElement>(null);
  const columns = matrix.columns.slice(0, MAX_SHOWN);
  const rows = matrix.rows.slice(0, MAX_SHOWN);
  useLayoutEffect(() => fit(host.current, columns.length, rows.length), [columns.length, rows.length]);
  const disputed = new Set(memberSummaries.value.filter(isDisputed).map(({ node }) => node));
  const hidden = matrix.columns.length - columns.length;
  return (
    <div class="matrix-frame" ref={host}>
      <table
        class="matrix"
        // biome-ignore lint/a11y/noNoninteractiveElementToInteractiveRole: a table may be an ARIA grid, with arrow keys
        role="grid"
        aria-label="Members as seen by each node"
        onClick={pick}
        onKeyDown={press}
        onFocusIn={point}
        onPointerOver={point}
        onPointerLeave={() => {
          hoveredCell.value = undefined;
        }}
      >
        <thead>
          <tr>
            <th class="corner" tabIndex={0} scope="col" aria-label="Rows: observers. Columns: members" />
            {columns.map((node) => (
              <th key={node} scope="col" tabIndex={-1} data-member={node} class={nameClass(node, disputed.has(node))}>
                <span>
                  <Name text={node} among={columns} />
                </span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <Row
              key={row.node}
              row={row}
              columns={matrix.columns}
              shown={columns.length}
              className={rowClass(row)}
              headClass={nameClass(row.node, false)}
              selected={selectedNode.value}
            />
          ))}
        </tbody>
      </table>
      {hidden > 0 && <p class="empty">{hidden} more members are not shown.</p>}
    </div>
  );
}

interface RowProps {
  readonly row: MembershipReporter;
  readonly columns: readonly string[];
  readonly shown: number;
  readonly className: string;
  readonly headClass: string;
  readonly selected: string | undefined;
}

const Row = memo(({ row, columns, shown, className, headClass, selected }: RowProps) => (
  <tr class={className} data-observer={row.node}>
    <th scope="row" tabIndex={-1} data-observer={row.node} class={headClass}>
      <Name text={row.node} among={columns} />
    </th>
    {columns.slice(0, shown).map((node) => (
      <Cell key={node} row={row} node={node} isSelected={node === selected} />
    ))}
  </tr>
));

function Cell({ row, node, isSelected }: { row: MembershipReporter; node: string; isSelected: boolean }) {
  const member = row.up ? findSeenMember(row.seen, node) : undefined;
  const isSelf = row.node === node;
  const status = member?.status ?? (isSelf && row.up ? 'self' : 'unknown');
  const words = member ? `${member.status}, incarnation ${member.incarnation}` : isSelf ? 'itself' : 'unknown';
  return (
    <td
      class={`cell ${status}${isSelf ? ' diagonal' : ''}${isSelected ? ' selected' : ''}`}
      tabIndex={-1}
      data-observer={row.node}
      data-member={node}
      aria-label={`${row.node} sees ${node}: ${words}`}
    >
      {member && STATUS_SYMBOLS[member.status]}
    </td>
  );
}

function rowClass({ node, up }: MembershipReporter): string {
  const held = up && faults.value.paused.includes(node);
  return [!up && 'down', held && 'paused', node === selectedNode.value && 'selected'].filter(Boolean).join(' ');
}

function nameClass(node: string, isDisputed: boolean): string {
  const group = partitionLetter(node);
  const classes = [
    'name',
    isDisputed && 'disputed',
    node === selectedNode.value && 'selected',
    markedNodes.value.includes(node) && 'marked',
    group !== undefined && `group-${(group.charCodeAt(0) - 65) % 4}`,
  ];
  return classes.filter(Boolean).join(' ');
}

const placeOf = (target: EventTarget | null) => {
  const cell = target instanceof Element ? target.closest<HTMLElement>('td, th') : null;
  return { cell, observer: cell?.dataset.observer, member: cell?.dataset.member };
};

function point({ target }: Event): void {
  const { cell, observer, member } = placeOf(target);
  // Set the tooltip on hover, to avoid updating 2,500 of them many times per second.
  if (cell) cell.title = cell.getAttribute('aria-label') ?? cell.dataset.member ?? cell.dataset.observer ?? '';
  const isSame = hoveredCell.value?.observer === observer && hoveredCell.value?.member === member;
  if (!isSame)
    hoveredCell.value = { ...(observer !== undefined && { observer }), ...(member !== undefined && { member }) };
}

/** Selects a cell's member and observer. With Ctrl or Shift, toggles the member in the multi-selection. */
function pick({ target, ctrlKey, metaKey, shiftKey }: MouseEvent | KeyboardEvent): void {
  const { observer, member } = placeOf(target);
  const node = member ?? observer;
  if (node === undefined) return;
  if (canMarkNodes.value && (ctrlKey || metaKey || shiftKey)) return toggleNodeMark(node);
  const isOtherCell = member !== undefined && observer !== undefined && observer !== chosenObserver.value;
  if (isOtherCell) chosenObserver.value = observer;
  selectNode(selectedNode.value === node && !isOtherCell ? undefined : node);
}

function press(event: KeyboardEvent): void {
  const { cell } = placeOf(event.target);
  if (cell && (event.key === 'Enter' || event.key === ' ')) pick(event);
  else if (!cell || !moveGridFocus(cell, event.key)) return;
  event.preventDefault();
}

const MIN_CELL = 11;
const MAX_CELL = 28;
/** Space for the row and column headers, in pixels. */
const NAMES = 44;

/** Sizes the cells to fit the container, within limits, and again on each resize. */
function fit(host: HTMLElement | null, columns: number, rows: number): () => void {
  if (!host) return () => {};
  const measure = (): void => {
    const { width, height } = host.getBoundingClientRect();
    const space = Math.min((width - NAMES) / Math.max(1, columns), (height - NAMES) / Math.max(1, rows));
    const across = (width - NAMES) / Math.max(1, columns);
    // In a short window, scroll instead of making the cells unreadable.
    const size = Math.max(MIN_CELL, Math.min(MAX_CELL, across, Math.max(space, 14)));
    host.style.setProperty('--cell', `${size.toFixed(2)}px`);
  };
  host.style.setProperty('--full-width', `${columns * MAX_CELL + NAMES}px`);
  measure();
  const observer = new ResizeObserver(measure);
  observer.observe(host);
  return () => observer.disconnect();
}
