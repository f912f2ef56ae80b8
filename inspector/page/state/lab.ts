import { signal } from '@preact/signals';
import type {
  LabBranch,
  LabChoicePoint,
  LabGraph,
  LabInfo,
  LabRequest,
  LabServerFrame,
} from '../../src/model/system/lab.ts';

/** The capabilities of the lab, in which the user chooses a run's next step. Undefined if the server has no lab. */
export const lab = signal<LabInfo | undefined>(undefined);
export const labBranches = signal<readonly LabBranch[]>([]);
/** The branch that the page shows. */
export const shownBranchId = signal(0);
/** The latest choices received from the lab, and the position they apply to. */
export const labChoices = signal<
  { readonly branch: number; readonly at: number; readonly moment: LabChoicePoint } | undefined
>(undefined);
export const labGraph = signal<LabGraph | undefined>(undefined);
/** Why the last request was rejected. */
export const labError = signal<string | undefined>(undefined);
/** Where a branch was saved last. */
export const savedBranchText = signal<string | undefined>(undefined);
/** The number of pending requests, not counting requests for choices. */
export const pendingLabRequests = signal(0);

let last = 0;
let sendFrame: (frame: object) => boolean = () => false;
/** The latest request for choices. Replies to earlier ones are ignored. */
let latest = { id: 0, at: 0 };
const open = new Set<number>();

/** Sets the function that sends frames to the server. */
export function setLabSender(send: (frame: object) => boolean): void {
  sendFrame = send;
}

/** Resets the lab state for a new connection. */
export function resetLab(): void {
  open.clear();
  pendingLabRequests.value = 0;
  labChoices.value = undefined;
  labGraph.value = undefined;
}

/** Sends a request to the lab. The reply updates the signals. */
export function sendLabRequest(asked: LabRequest): void {
  const id = ++last;
  if (!sendFrame({ type: 'lab', id, ...asked })) {
    labError.value = 'The page is not connected to the inspector.';
    return;
  }
  if (asked.ask === 'choices') latest = { id, at: asked.at };
  else {
    labError.value = undefined;
    savedBranchText.value = undefined;
    open.add(id);
    pendingLabRequests.value = open.size;
  }
}

export function handleLabFrame(frame: LabServerFrame): void {
  switch (frame.type) {
    case 'lab.branches':
      lab.value = frame.lab;
      labBranches.value = frame.branches;
      shownBranchId.value = frame.open;
      return;
    case 'lab.moment':
      if (frame.id === latest.id) labChoices.value = { branch: frame.branch, at: latest.at, moment: frame.moment };
      return;
    case 'lab.graph':
      labGraph.value = frame.graph;
      return done(frame.id);
    case 'lab.saved':
      savedBranchText.value = frame.text;
      return done(frame.id);
    case 'lab.done':
      return done(frame.id);
    case 'lab.refused':
      labError.value = frame.message;
      return done(frame.id);
  }
}

function done(id: number): void {
  open.delete(id);
  pendingLabRequests.value = open.size;
}
