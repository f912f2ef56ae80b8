import { SynodError } from '@synod/protocol';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { versionOfInboxRow } from '../../row/app-messages.ts';
import { resultOf } from '../../row/run-result.ts';
import { entityStatusOf, type RowContent, stateOfRow } from '../../row/state.ts';
import { entityLabel } from '../../shared/errors.ts';
import { rowIdOf } from '../../values/ids.ts';
import type { EditedKind } from '../row-editor.ts';
import { inboxPages } from './inbox.ts';

const WAIT_MS = 10_000;
const CHECK_MS = 50;

/** Waits for the values that are in a host's memory on their way to an entity, where no erasure can reach them. */
export class Arrivals {
  readonly #kind: EditedKind;
  readonly #id: string;
  readonly #newestHost: () => Promise<number>;
  readonly #onCheck: () => void;
  #hostVersion: Promise<number> | undefined;

  /** `newestHost` returns the highest version that a host runs, or 0. `onCheck` may throw. */
  constructor(kind: EditedKind, id: string, newestHost: () => Promise<number>, onCheck: () => void) {
    this.#kind = kind;
    this.#id = id;
    this.#newestHost = () => {
      this.#hostVersion ??= newestHost();
      return this.#hostVersion;
    };
    this.#onCheck = onCheck;
  }

  /** Waits until the present messages of the inbox are delivered, as far as the hosts can do that. */
  async awaitMessages(): Promise<void> {
    let last = 0;
    for await (const rows of inboxPages(this.#kind, this.#id)) last = rows.at(-1)?.sequence ?? last;
    if (last === 0) return;
    await this.#until('a message from SQL is being delivered to', async () => {
      const [first] = (await inboxPages(this.#kind, this.#id).next()).value ?? [];
      if (!first || first.sequence > last || entityStatusOf(await this.#state()) === 'parked') return true;
      return Math.max(1, versionOfInboxRow(this.#kind.name, first)) > (await this.#newestHost());
    });
  }

  /**
   * Calls `attempt` until it returns true. Its argument tells whether a state has a running promise, and `attempt` must
   * then do nothing and return false.
   */
  async withoutPromises(attempt: (isRunning: (state: RowContent) => boolean) => Promise<boolean>): Promise<void> {
    let hasHosts = true;
    await this.#until('a promise is running in', async () => {
      const isRunning = (state: RowContent) => hasHosts && hasRunningPromise(state);
      if (await attempt(isRunning)) return true;
      hasHosts = (await this.#newestHost()) > 0;
      return !hasHosts && attempt(isRunning);
    });
  }

  awaitPromises(): Promise<void> {
    return this.withoutPromises(async (isRunning) => !isRunning(await this.#state()));
  }

  async #state(): Promise<RowContent> {
    return stateOfRow(await this.#kind.table.load(rowIdOf(this.#id)), entityLabel(this.#kind.name, this.#id));
  }

  async #until(obstacle: string, isOver: () => Promise<boolean>): Promise<void> {
    const { clock } = internalsOf(this.#kind.access.system).host;
    for (const deadline = clock.now() + WAIT_MS; !(await isOver()); this.#onCheck()) {
      if (clock.now() >= deadline)
        throw new SynodError(
          'ENTITY_BUSY',
          `The erasure has given up after ${WAIT_MS} ms, because ${obstacle} ${entityLabel(this.#kind.name, this.#id)}, and could bring the values back; repeat it when that has ended.`,
        );
      await new Promise<void>((resolve) => clock.setTimer(resolve, CHECK_MS));
    }
  }
}

/** A call that waits for its turn or for a retry has not read its input yet. */
const hasRunningPromise = (state: RowContent): boolean =>
  entityStatusOf(state) === 'active' && !!state.runs?.some((run) => !run.isWaiting && resultOf(run).kind === 'none');
