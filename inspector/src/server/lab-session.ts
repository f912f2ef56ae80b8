import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import * as v from 'valibot';
import {
  type LabBranch,
  type LabFrame,
  type LabInfo,
  type LabServerFrame,
  labFrame,
  MAX_GRAPH_STATES,
} from '../model/system/lab.ts';
import type { Lab, LabRun } from './lab.ts';

/** Maximum number of branches per session. */
const MAX_BRANCHES = 32;
/** Maximum number of queued requests. */
const MAX_WAITING = 16;

interface Branch {
  readonly id: number;
  readonly run: LabRun;
  readonly parent?: number;
  readonly shared: number;
  readonly text: string;
}

/** A lab session's connection to its page. */
export interface LabConnection {
  send(frame: LabServerFrame): void;
  /** Replaces the run that the page shows. */
  show(run: LabRun): void;
}

/** One page's lab session. Keeps its branches and handles its requests in order. */
export class LabSession {
  readonly #lab: Lab;
  readonly #connection: LabConnection;
  readonly #branches = new Map<number, Branch>();
  #open = 0;
  #last = 0;
  #waiting = 0;
  #work: Promise<void> = Promise.resolve();

  constructor(lab: Lab, connection: LabConnection) {
    this.#lab = lab;
    this.#connection = connection;
    this.#branches.set(0, { id: 0, run: lab.first, shared: 0, text: lab.first.text });
    this.#sendBranches();
  }

  /** Queues a lab request. Returns false if the value is not one. */
  take(value: unknown): boolean {
    const read = v.safeParse(labFrame, value);
    if (!read.success) return false;
    const frame = read.output;
    if (this.#waiting >= MAX_WAITING) {
      this.#refuse(
        frame.id,
        new SynodError('LAB_BUSY', 'The lab is still processing the previous request. Wait until it is done.'),
      );
      return true;
    }
    this.#waiting++;
    this.#work = this.#work.then(async () => {
      await this.#answer(frame).catch((error: unknown) => this.#refuse(frame.id, error));
      this.#waiting--;
    });
    return true;
  }

  async #answer(frame: LabFrame): Promise<void> {
    const { id } = frame;
    switch (frame.ask) {
      case 'choices': {
        const moment = await this.#lab.choices(this.#branch(frame.branch).run, frame.at);
        return this.#connection.send({ type: 'lab.moment', id, branch: frame.branch, moment });
      }
      case 'graph': {
        const graph = await this.#able('graph').call(this.#lab, MAX_GRAPH_STATES);
        return this.#connection.send({ type: 'lab.graph', id, graph });
      }
      case 'save': {
        const text = await this.#able('save').call(this.#lab, this.#branch(frame.branch).run);
        return this.#connection.send({ type: 'lab.saved', id, text });
      }
      case 'open':
        this.#show(this.#branch(frame.branch));
        break;
      case 'forget':
        this.#forget(frame.branch);
        break;
      default:
        await this.#extend(frame);
    }
    this.#connection.send({ type: 'lab.done', id });
  }

  /** Computes a new run. Continuing from a branch's end extends that branch; anything else creates a new one. */
  async #extend(
    frame: Extract<LabFrame, { ask: 'take' | 'goOn' | 'visit' | 'counterexample' | 'correctRun' }>,
  ): Promise<void> {
    const from = 'branch' in frame ? this.#branch(frame.branch) : undefined;
    const grows = from !== undefined && from.id !== 0 && 'at' in frame && frame.at >= from.run.records.length;
    if (!grows && this.#branches.size >= MAX_BRANCHES)
      throw new SynodError('LAB_FULL', `The lab has ${MAX_BRANCHES} branches, which is the maximum. Delete one first.`);
    const run = await this.#run(frame, from);
    if (grows) return this.#show({ ...from, run });
    const parent = from ? { parent: from.id } : {};
    this.#show({ id: ++this.#last, run, ...parent, shared: from ? run.shared : 0, text: run.text });
  }

  #run(
    frame: Extract<LabFrame, { ask: 'take' | 'goOn' | 'visit' | 'counterexample' | 'correctRun' }>,
    from: Branch | undefined,
  ): Promise<LabRun> {
    const lab = this.#lab;
    if (frame.ask === 'visit') return this.#able('visit').call(lab, frame.state);
    if (frame.ask === 'counterexample') return this.#able('counterexample').call(lab);
    const { run } = from as Branch;
    if (frame.ask === 'correctRun') return this.#able('correctRun').call(lab, run);
    if (frame.ask === 'take') return lab.take(run, frame.at, frame.choice);
    const { steps, untilMs, seed } = frame;
    return lab.goOn(run, frame.at, {
      ...(steps !== undefined && { steps }),
      ...(untilMs !== undefined && { untilMs }),
      ...(seed !== undefined && { seed }),
    });
  }

  #forget(id: number): void {
    const { parent = 0, shared } = this.#branch(id);
    if (id === 0)
      throw new SynodError('LAB_FIRST', 'The first branch cannot be deleted: all other branches continue from it.');
    this.#branches.delete(id);
    for (const branch of this.#branches.values())
      if (branch.parent === id)
        this.#branches.set(branch.id, { ...branch, parent, shared: Math.min(branch.shared, shared) });
    if (this.#open === id) this.#show(this.#branch(parent));
    else this.#sendBranches();
  }

  #show(branch: Branch): void {
    this.#branches.set(branch.id, branch);
    this.#open = branch.id;
    this.#connection.show(branch.run);
    this.#sendBranches();
  }

  #sendBranches(): void {
    const branches = [...this.#branches.values()].map(
      ({ run, ...branch }): LabBranch => ({ ...branch, records: run.records.length }),
    );
    this.#connection.send({ type: 'lab.branches', lab: headOf(this.#lab), branches, open: this.#open });
  }

  #branch(id: number): Branch {
    const branch = this.#branches.get(id);
    if (branch) return branch;
    throw new SynodError('LAB_BRANCH_UNKNOWN', `Branch ${id} no longer exists. Choose a branch from the list.`);
  }

  #able<Name extends 'graph' | 'visit' | 'counterexample' | 'correctRun' | 'save'>(name: Name): NonNullable<Lab[Name]> {
    const able = this.#lab[name];
    if (able) return able;
    throw new SynodError(
      'LAB_UNABLE',
      'This lab does not support this action. The page shows the actions that it supports.',
    );
  }

  #refuse(id: number, error: unknown): void {
    const code = isSynodError(error) ? error.code : 'LAB_FAILED';
    this.#connection.send({ type: 'lab.refused', id, code, message: describeError(error) });
  }
}

function headOf({ title, goesOn, untilMs, graph, visit, counterexample, correctRun, save }: Lab): LabInfo {
  const hasGraph = graph !== undefined && visit !== undefined;
  const findsBad = counterexample !== undefined;
  const saves = save !== undefined;
  return {
    title,
    goesOn,
    untilMs,
    graph: hasGraph,
    counterexample: findsBad,
    save: saves,
    ...(correctRun && { correctRun: true }),
  };
}
