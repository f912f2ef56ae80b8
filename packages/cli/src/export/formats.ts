import type { FileKind } from '@synod/files/internal';
import type { ChartInTrace, Records } from '@synod/inspector/internal/export';
import type { TraceRecord } from '@synod/protocol';
import type { SavedRun } from '@synod/workbench/saved-runs/records';
import type { ExportOptions } from './options.ts';

/** The export functions. Loaded on demand. */
type Library = typeof import('@synod/inspector/export');

export interface ChartFormat {
  readonly of: 'chart';
  readonly kind: FileKind;
  readonly about: string;
  write(
    library: Library,
    found: ChartInTrace,
    options: ExportOptions,
    remark: (text: string) => void,
  ): string | Promise<string>;
}

export interface TraceFormat {
  readonly of: 'trace';
  readonly kind: FileKind;
  readonly about: string;
  /** Whether an excerpt of a run starts with the current state of its actors. */
  readonly present: boolean;
  write(library: Library, run: SavedRun, options: ExportOptions): Iterable<string> | Promise<Iterable<string>>;
}

/** The page of the inspector, with the run embedded. */
export interface PageFormat {
  readonly of: 'page';
  readonly kind: FileKind;
  readonly about: string;
}

export type ExportFormat = ChartFormat | TraceFormat | PageFormat;

/** The formats of `synod inspect --export`. */
export const EXPORT_FORMATS: Readonly<Record<string, ExportFormat>> = {
  'mermaid-state': {
    of: 'chart',
    kind: 'Mermaid diagram',
    about: 'a chart as a Mermaid state diagram',
    write: ({ mermaidChart }, { chart }) => `${mermaidChart(chart)}\n`,
  },
  scxml: {
    of: 'chart',
    kind: 'SCXML export',
    about: 'a chart as SCXML',
    write: ({ scxml }, { chart }, _, remark) =>
      scxml(chart, { onInexpressible: (what) => remark(`Differs in SCXML: ${what}.`) }),
  },
  svg: {
    of: 'chart',
    kind: 'SVG picture',
    about: 'a chart as an image; for a run, with the current state and the transitions taken',
    async write(_, { chart, actors }, { theme = 'light', detail = 'full' }, remark) {
      const { chartStyles, drawChart, chartHighlightsOf, formatStateValue, svgOf } = await import(
        '@synod/inspector/chart'
      );
      if (actors.length > 1)
        remark(`${actors.length} actors have this chart; choose one with --actor to show its state.`);
      const actor = actors.length === 1 ? actors[0] : undefined;
      const where = actor && (actor.phase === 'running' ? `at ${formatStateValue(actor.state)}` : actor.phase);
      const label = `Statechart of ${chart.id}${actor ? `: ${actor.address}, ${where}` : ''}`;
      return svgOf(await drawChart(chart, { detail }), {
        theme,
        css: await chartStyles(),
        label,
        ...(actor && chartHighlightsOf(actor)),
      });
    },
  },
  'mermaid-sequence': {
    of: 'trace',
    kind: 'Mermaid diagram',
    about: 'a run as a Mermaid sequence diagram',
    present: true,
    write: ({ mermaidSequence }, { records }, { by }) => [`${mermaidSequence(records, by ? { by } : {})}\n`],
  },
  'svg-spacetime': {
    of: 'trace',
    kind: 'SVG picture',
    about: 'a run as an image: one lane per node or actor, time runs downwards',
    present: true,
    async write({ svgSpacetime }, { records, unit }, { theme = 'light', by, axis }) {
      const { chartStyles } = await import('@synod/inspector/chart');
      return [
        svgSpacetime(records, { theme, unit, css: await chartStyles(), ...(by && { by }), ...(axis && { axis }) }),
      ];
    },
  },
  shiviz: {
    of: 'trace',
    kind: 'log for ShiViz',
    about: 'a run as a log for ShiViz',
    present: false,
    write: ({ shiviz }, { records }) => shiviz(records),
  },
  perfetto: {
    of: 'trace',
    kind: 'trace for Perfetto',
    about: "a run in Chrome's trace event format, for Perfetto",
    present: true,
    write: ({ perfetto }, { records }) => perfetto(records),
  },
  otel: {
    of: 'trace',
    kind: 'export for OpenTelemetry',
    about: 'a run as OpenTelemetry spans, in OTLP/JSON',
    present: false,
    write: ({ otel }, { records }, { epoch }) => otel(records, epoch === undefined ? {} : { epochMs: epoch }),
  },
  html: {
    of: 'page',
    kind: 'saved page',
    about: 'the inspector with the run embedded, as a single file that needs no server',
  },
};

/** Passes records through and reports how many there were so far. */
export function countingRecords(records: Records, onRecord: (count: number) => void): Records {
  return {
    *[Symbol.iterator](): Generator<TraceRecord> {
      let count = 0;
      for (const record of records) {
        yield record;
        onRecord(++count);
      }
    },
  };
}
