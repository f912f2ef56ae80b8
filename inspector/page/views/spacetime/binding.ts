import { effect, signal } from '@preact/signals';
import type { EventIndex } from '../../../src/model/spacetime/event-index.ts';
import type { DrawStats } from '../../../src/model/spacetime/spacetime.ts';
import {
  CanvasDiagram,
  type DiagramHost,
  type DiagramInput,
  type DiagramTooltip,
} from '../../../widgets/spacetime/diagram.ts';
import { timeOrigin } from '../../state/app-runs.ts';
import { decidingRecords, highlightedRecords, outageRecoveryRecords, shownExplanation } from '../../state/narration.ts';
import { isPresenting } from '../../state/panes.ts';
import { isPlayed } from '../../state/play.ts';
import {
  cursor,
  following,
  loading,
  recording,
  seek,
  selectActor,
  selectedActor,
  selectedNode,
  selectedRecord,
  selectNode,
  selectRecord,
  storedRecordRange,
  trace,
} from '../../state/store.ts';
import { theme } from '../../state/theme.ts';
import { diagramSettings } from './settings.ts';

/** Connects a diagram to the page's records, cursor, selection and theme. */
export class DiagramBinding implements DiagramHost {
  readonly diagram: CanvasDiagram;
  readonly drawn = signal<DrawStats>({ events: 0, arrows: 0, sampled: 1, isDense: false });
  /** Increments when lanes, message types or causal relations may have changed. */
  readonly version = signal(0);
  readonly tip = signal<DiagramTooltip | undefined>(undefined);
  /** The screen reader announcement for the focused event. */
  readonly announcement = signal('');
  readonly isFollowing = signal(false);
  #seen: { readonly marks?: EventIndex; readonly version: number; readonly selected: number } = {
    version: -1,
    selected: -1,
  };

  constructor(canvas: HTMLCanvasElement) {
    this.diagram = new CanvasDiagram(canvas, this);
  }

  /** Starts updating the diagram. Returns a function that stops it. */
  start(): () => void {
    const end = this.diagram.start();
    const forget = effect(() => {
      void [
        trace.value,
        storedRecordRange.value,
        cursor.value,
        selectedRecord.value,
        selectedNode.value,
        selectedActor.value,
      ];
      void [
        diagramSettings.value,
        theme.value,
        loading.value,
        following.value,
        highlightedRecords.value,
        outageRecoveryRecords.value,
        isPresenting.value,
        timeOrigin.value,
      ];
      this.diagram.request();
    });
    return () => {
      forget();
      end();
    };
  }

  input(): DiagramInput {
    const isRecording = recording.peek() !== undefined;
    const { deciding, facts, end = 0 } = shownExplanation.peek() ?? {};
    return {
      trace: trace.peek(),
      unit: recording.peek()?.unit ?? 'ms',
      settings: diagramSettings.peek(),
      cursor: cursor.peek(),
      selected: selectedRecord.peek(),
      selectedLane: diagramSettings.peek().by === 'actor' ? selectedActor.peek() : selectedNode.peek(),
      highlighted: highlightedRecords.peek(),
      deciding: deciding?.index,
      // If the step that set a value is unknown, the value appears at the violation.
      values: facts?.map((fact) => ({ ...fact, record: fact.record ?? end - 1 })),
      isPresented: isPresenting.peek(),
      timeOrigin: timeOrigin.peek(),
      closeUp: outageRecoveryRecords.peek() ?? decidingRecords.peek(),
      isRecording,
      isOver: isRecording && !loading.peek(),
      isSlow: isPlayed.peek(),
      isPlaced: !loading.peek() && (isRecording || !following.peek()),
    };
  }

  seek(count: number): void {
    seek(count);
  }

  select(index: number | undefined): void {
    selectRecord(index);
  }

  selectLane(name: string | undefined): void {
    if (name !== undefined && diagramSettings.peek().by === 'actor') selectActor(name);
    else selectNode(name);
  }

  showTooltip(tip: DiagramTooltip | undefined): void {
    this.tip.value = tip;
  }

  announce(words: string): void {
    this.announcement.value = words;
  }

  onDrawn(drawn: DrawStats): void {
    const { spaceTime } = this.diagram;
    this.drawn.value = drawn;
    this.isFollowing.value = spaceTime.isFollowing;
    const { marks } = spaceTime;
    const { version } = marks;
    const selected = selectedRecord.value ?? -1;
    const seen = this.#seen;
    // Also compare the event index (`marks`), since a new index may have the same version number as the old one.
    if (seen.marks !== marks || seen.version !== version || seen.selected !== selected) this.version.value++;
    this.#seen = { marks, version, selected };
  }
}
