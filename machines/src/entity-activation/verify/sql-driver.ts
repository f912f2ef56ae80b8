import type { ModelRow } from '../messages.ts';
import type { ModelStep } from './context.ts';
import { ChartDriver, WAKE } from './driver.ts';

/** The step that has ended the invocation of `fromSql`, which the step `sql` begins. */
export const sqlOutcomeIn = ({ entity }: ModelRow): string | undefined =>
  entity.steps.find((step) => ['result', 'failure', 'abort'].includes(step));

export const awaitsSql = (row: ModelRow): boolean => row.entity.steps.includes('sql') && !sqlOutcomeIn(row);

/** Adds the call of `fromSql`, after `sql-call.ts` and `row-writer.ts` of the real owner. */
export class SqlDriver extends ChartDriver {
  /** A function that has returned asks to hold the machine. A transaction has no effect until its commit. */
  endFunction(name: 'hold' | 'failure'): void {
    this.owner.sql = 'ended';
    this.dispatch([{ name }]);
  }

  override takeTurn(): void {
    const mustStart = this.owner.queue[0]?.id === WAKE && awaitsSql(this.owner.copy);
    super.takeTurn();
    if (!mustStart) return;
    this.startMachine();
    this.dispatch([]);
  }

  override startMachine(): void {
    const isRestore = !this.owner.isRunning && awaitsSql(this.owner.copy);
    super.startMachine();
    if (isRestore) this.resumeCall(this.owner.copy.hasResult ?? false);
  }

  override commitSteps(): void {
    super.commitSteps();
    const write = this.sent.at(-1);
    if (this.owner.sql !== 'holding' || write?.type !== 'Commit') return;
    this.owner.sql = 'committing';
    this.sent.splice(-1, 1, { ...write, hasSql: true, row: { ...write.row, hasResult: true } });
  }

  /** The competing write may be refused because the SQL has committed. So only a load can tell the outcome. */
  override written(outcome: 'done' | 'refused' | 'unknown'): void {
    const { sql, copy } = this.owner;
    if (outcome === 'done') super.written(outcome);
    else if (sql === 'committing') this.compete(copy.revision + 1);
    else super.written(sql === 'resolving' ? 'unknown' : outcome);
  }

  /** Makes the transaction's write without the result. */
  protected compete(revision: number): void {
    const { call, token, copy } = this.owner;
    this.owner.sql = 'resolving';
    this.sent.push({ type: 'Commit', call, token, row: { ...copy, revision } });
  }

  /** The machine takes a stored result as its next step, which removes it. Otherwise the function is called again. */
  protected resumeCall(isCommitted: boolean): void {
    this.owner.sql = isCommitted ? null : 'running';
    delete this.owner.copy.hasResult;
    if (isCommitted) this.take({ name: 'result' });
  }

  protected isHeld(): boolean {
    return ['holding', 'committing', 'resolving'].includes(this.owner.sql ?? '');
  }

  protected override isMachineWaiting(): boolean {
    return this.isHeld() || super.isMachineWaiting();
  }

  protected override take(step: ModelStep): void {
    const { owner } = this;
    if (step.name !== 'hold' && step.name !== 'failure') return super.take(step);
    // An abort has rolled the transaction back.
    if (owner.sql !== 'ended') return;
    owner.sql = step.name === 'hold' ? 'holding' : null;
    if (step.name === 'hold') owner.ready.push({ ...step, steps: owner.copy.entity.steps });
    else super.take(step);
  }

  protected override runEffects(step: ModelStep): void {
    super.runEffects(step);
    if (step.name === 'sql') this.owner.sql = 'running';
    if (step.name === 'abort') this.owner.sql = null;
    if (step.name === 'hold') this.resumeCall(this.owner.sql === 'committing');
  }
}
