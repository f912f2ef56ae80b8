import { type Signal, useSignal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import type { OmittedValue } from '../../../src/model/app/values.ts';
import { fullTextOf, isOmitted, previewOf } from '../../../src/model/values/shape.ts';
import {
  keysOfTreePath,
  type TreeExpansion,
  type TreeRow,
  treePathOf,
  treeRows,
} from '../../../src/model/values/tree.ts';
import { CopyButton } from '../../ui/copy-button.tsx';
import { Name } from '../../ui/name.tsx';
import { SearchField } from '../../ui/search-field.tsx';
import { ROW_HEIGHT, type RowProps, VirtualList } from '../../ui/virtual-list.tsx';
import { type LoadedParts, missingParts, withLoadedParts } from '../../values/omitted.ts';
import { useLoadedParts } from '../../values/use-loaded-parts.ts';

interface TreeProps {
  readonly label: string;
  readonly value: unknown;
  /** The app that has the omitted parts of the values. */
  readonly node?: string | undefined;
  /** The value to compare with. */
  readonly other?: { readonly value: unknown } | undefined;
  /** Whether to show both values side by side instead of as a change. */
  readonly beside?: boolean;
  readonly onlyChanges?: boolean;
  /** Whether to omit the search field until the user expands a row, unless there are many rows. */
  readonly isCompact?: boolean;
  /** Whether to fetch the omitted parts without being asked. */
  readonly loadsAll?: boolean;
  /** The paths of the values to shade. */
  readonly marked?: readonly (readonly string[])[];
  /** Called when the user activates a top-level field. */
  readonly onField?: (name: string) => void;
  /** Called with the keys that lead to a value, when the user activates it. */
  readonly onValue?: (keys: readonly string[]) => void;
}

/** The omitted parts of an entity's values have no id. */
const canLoad = (value: unknown): value is OmittedValue => isOmitted(value) && value.id !== '';

const MAX_COMPACT_ROWS = 6;
/** A selected text that is longer than this is repeated in full below the tree. */
const SHORT_TEXT = 20;

/** A value as a collapsible tree that can be searched and copied, with differences marked. */
export function ContextTree(props: TreeProps) {
  const {
    label,
    value,
    node,
    other,
    beside = false,
    onlyChanges = false,
    isCompact = false,
    loadsAll,
    onField,
  } = props;
  const opened = useSignal<TreeExpansion>({ open: new Set(), closed: new Set() });
  const current = useSignal<string | undefined>(undefined);
  const query = useSignal('');
  const showsAll = useSignal(false);
  const { loaded, load, loadAll } = useLoadedParts(node);
  const search = query.value.trim().toLowerCase();
  const marked = props.marked?.map(treePathOf) ?? [];
  useEffect(() => {
    if (search !== '' || loadsAll) void loadAll([value, other?.value], search !== '');
  }, [search !== '', loadsAll, value]);
  const rows = useMemo(() => {
    const whole = (part: unknown) => (loaded.size > 0 ? withLoadedParts(part, loaded) : part);
    const focus = {
      onlyChanges,
      byIndex: beside,
      search,
      marked,
      ...(showsAll.value && { most: Number.POSITIVE_INFINITY }),
    };
    return treeRows(whole(value), other && { value: whole(other.value) }, opened.value, focus);
  }, [value, other?.value, other === undefined, opened.value, loaded, search, marked.join(), showsAll.value]);
  const selected = rows.find(({ path }) => path === current.value);
  const text = typeof selected?.value === 'string' && selected.value.length > SHORT_TEXT && selected.value;
  const isSmall = isCompact && rows.length <= MAX_COMPACT_ROWS && search === '' && opened.value.open.size === 0;
  const activate = (row: TreeRow): void => {
    const omitted = [row.value, row.other].filter(canLoad);
    if (omitted.length > 0) void load(omitted);
    else if (row.name === '…') showsAll.value = true;
    if (row.name !== '…') props.onValue?.(keysOfTreePath(row.path));
    if (row.depth === 0) onField?.(row.name);
  };
  return (
    <>
      <div class={isSmall ? 'value-tree small' : 'value-tree'}>
        <div class="value-tools" data-unpictured>
          {!isSmall && <SearchField label="Find a value" text={query} />}
          <CopyButton
            label="Copy"
            title={`Copy ${selected?.name ?? 'everything'}`}
            text={async () =>
              fullTextOf(
                await loadAll(selected ? (selected.change === 'removed' ? selected.other : selected.value) : value),
              )
            }
          />
        </div>
        <Rows
          {...{ label, rows, beside, marked, opened, current, activate }}
          empty={search === '' ? (onlyChanges ? 'No change.' : 'The context is empty.') : 'No value matches.'}
        />
      </div>
      {onlyChanges && <Uncompared values={[value, other?.value]} {...{ loaded, loadAll }} />}
      {text && <output class="whole-value">{text}</output>}
    </>
  );
}

interface UncomparedProps {
  readonly values: readonly unknown[];
  readonly loaded: LoadedParts;
  readonly loadAll: (value: unknown) => unknown;
}

function Uncompared({ values, loaded, loadAll }: UncomparedProps) {
  const isComplete = useMemo(() => missingParts(values, loaded).length === 0, [...values, loaded]);
  return isComplete ? null : (
    <div class="hint">
      Parts beyond the limits are not compared.{' '}
      <button type="button" class="text-link" onClick={() => loadAll(values)}>
        Load them
      </button>
    </div>
  );
}

interface RowsProps {
  readonly label: string;
  readonly empty: string;
  readonly rows: readonly TreeRow[];
  readonly beside: boolean;
  readonly marked: readonly string[];
  readonly opened: Signal<TreeExpansion>;
  readonly current: Signal<string | undefined>;
  readonly activate: (row: TreeRow) => void;
}

function Rows({ label, empty, rows, beside, marked, opened, current, activate }: RowsProps) {
  const names = useMemo(() => [...new Set(rows.map(({ name }) => name))], [rows]);
  const at = rows.findIndex(({ path }) => path === current.value);
  const open = (row: TreeRow, isOpen: boolean): void => {
    const { open, closed } = { open: new Set(opened.value.open), closed: new Set(opened.value.closed) };
    (isOpen ? closed : open).delete(row.path);
    (isOpen ? open : closed).add(row.path);
    opened.value = { open, closed };
  };
  const enter = (row: TreeRow): void => {
    current.value = row.path;
    if (row.isOpen !== undefined || isOmitted(row.value)) open(row, !row.isOpen);
    activate(row);
  };
  return (
    <div class="tree" style={{ height: `min(${Math.max(1, rows.length) * ROW_HEIGHT + 2}px, 46vh)` }}>
      <VirtualList
        label={label}
        role="tree"
        count={rows.length}
        current={at}
        keepVisible={at}
        onMove={(row) => {
          current.value = rows[row]?.path;
        }}
        onKey={(event) => {
          if (event.key === 'Escape') current.value = undefined;
          const row = rows[at];
          if (!row || !['ArrowRight', 'ArrowLeft', 'Enter', ' '].includes(event.key)) return;
          event.preventDefault();
          event.stopPropagation();
          if (event.key === 'ArrowRight') return row.isOpen === false ? open(row, true) : undefined;
          if (event.key !== 'ArrowLeft') return enter(row);
          if (row.isOpen) open(row, false);
          else current.value = row.depth > 0 ? row.path.slice(0, row.path.lastIndexOf('/')) : row.path;
        }}
        row={(place, props) => {
          const row = rows[place] as TreeRow;
          return (
            <Row
              key={row.path}
              row={row}
              names={names}
              props={props}
              beside={beside}
              isCurrent={place === at}
              isMarked={marked.includes(row.path) || marked.includes(`${row.path}/length`)}
              onEnter={() => enter(row)}
            />
          );
        }}
        empty={empty}
      />
    </div>
  );
}

/** Symbols for changed rows, so that colour is not the only cue. */
const SIGNS = { added: '+', removed: '−', changed: '→' } as const;

interface RowOf {
  readonly row: TreeRow;
  /** The names of all rows. */
  readonly names: readonly string[];
  readonly props: RowProps;
  readonly beside: boolean;
  readonly isCurrent: boolean;
  readonly isMarked: boolean;
  readonly onEnter: () => void;
}

function Row({ row, names, props, beside, isCurrent, isMarked, onEnter }: RowOf) {
  const { name, depth, value, other, change, isOpen, isCut } = row;
  const inside = isOpen === true && change === 'changed';
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the tree has the focus, and its keys.
    <div
      class={`field ${change ?? ''}${isCut ? ' cut' : ''}${isCurrent ? ' current' : ''}${isMarked ? ' read' : ''}`}
      role="treeitem"
      tabIndex={-1}
      aria-level={depth + 1}
      aria-selected={isCurrent}
      {...(isOpen !== undefined && { 'aria-expanded': isOpen })}
      {...props}
      title={`${name}: ${previewOf(value)}`}
      onClick={onEnter}
    >
      <span
        class="twist"
        style={{ marginLeft: `calc(${Math.min(depth, 12)} * var(--tree-indent, 14px))` }}
        aria-hidden="true"
      >
        {isOpen === undefined ? '' : isOpen ? '▾' : '▸'}
      </span>
      <span class="field-name">
        <Name text={name} among={names} />
      </span>
      {beside ? (
        <>
          <span class="field-value">{previewOf(value)}</span>
          <span class="differs">{change ? '≠' : ''}</span>
          <span class="field-value other">{previewOf(other)}</span>
        </>
      ) : (
        <>
          {change && !inside && (
            <>
              <span class="was">{change === 'added' ? 'new' : previewOf(other, 60)}</span>{' '}
              <strong>{SIGNS[change]}</strong>
            </>
          )}
          {change !== 'removed' && <span class="field-value">{previewOf(value)}</span>}
        </>
      )}
      {isCut && (
        <span class="hint">{canLoad(value) ? 'click to load' : value === '(secret)' ? 'hidden' : 'truncated'}</span>
      )}
    </div>
  );
}
