import type { SystemState } from '../system/state.ts';

/** Maximum number of keyframes. Above it, every second one is dropped. */
const MAX_KEYFRAMES = 256;

export interface Keyframe {
  readonly index: number;
  readonly world: SystemState;
  /** Whether this keyframe follows a gap, and so cannot be computed from the previous one. */
  readonly isJump?: true;
}

/** Periodic snapshots of the system state, from which the states in between are replayed. They share unchanged data. */
export class Keyframes {
  #frames: Keyframe[];
  #last: Keyframe;
  /** The number of blocks between keyframes. */
  #apart = 1;
  #since = 0;

  constructor(base: SystemState) {
    this.#last = { index: 0, world: base };
    this.#frames = [this.#last];
  }

  /** Called with the state at the start of each block. Keeps one in `#apart` as a keyframe. */
  add(index: number, system: SystemState): void {
    if (index === 0 || ++this.#since < this.#apart) return;
    this.#since = 0;
    this.#frames.push({ index, world: system });
    if (this.#frames.length <= MAX_KEYFRAMES) return;
    this.#frames = this.#frames.filter(({ isJump }, at) => isJump || at % 2 === 0);
    this.#apart *= 2;
  }

  /** Sets the state after a gap in the records. */
  jump(index: number, system: SystemState): void {
    // Replace any earlier keyframe at the same index.
    this.#frames = this.#frames.filter((frame) => frame.index < index || index === 0);
    this.#frames.push({ index, world: system, isJump: true });
    if (this.#last.index >= index) this.#last = { index, world: system };
  }

  /** The keyframes that follow gaps. */
  get jumps(): readonly Keyframe[] {
    return this.#frames.filter(({ isJump }) => isJump);
  }

  /** The latest known state at or before `index`. */
  before(index: number): Keyframe {
    const frame = this.#frames.findLast((each) => each.index <= index) ?? (this.#frames[0] as Keyframe);
    return this.#last.index <= index && this.#last.index > frame.index ? this.#last : frame;
  }

  /** Caches the last requested state, since the next request is usually nearby. */
  remember(index: number, system: SystemState): SystemState {
    this.#last = { index, world: system };
    return system;
  }

  /** Drops the keyframes before `first`. `advance` computes the state at `first` from an earlier one. */
  forget(first: number, advance: (from: number, system: SystemState) => SystemState): void {
    const kept = this.#frames.filter(({ index }) => index >= first);
    if (kept[0]?.index !== first) {
      const before = this.#frames.findLast(({ index }) => index < first) as Keyframe;
      kept.unshift({ index: first, world: advance(before.index, before.world) });
    }
    this.#frames = kept;
    if (this.#last.index < first) this.#last = kept[0] as Keyframe;
  }
}
