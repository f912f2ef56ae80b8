import { dirname, resolve } from 'node:path';
import { forgetTsProjects } from '@synod/files/internal/modules';
import type {
  GuideAnswer,
  GuideQuestion,
  ListedMachine,
  MachineHost,
  MachinePageState,
  MachineReply,
  MachineRequest,
  PlayedRun,
} from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import { usageError } from '@synod/terminal/options';
import { casesPathsOf } from '../load/cases-file.ts';
import type { GlobalsOptions } from '../load/globals.ts';
import { MachinePlayer, problemOf } from './player.ts';
import { MachineProcess, SpareProcess } from './process.ts';
import { PathWatcher } from './watch.ts';

/** How often the selected machine's files are polled, and how often the rest of the folder. */
const POLL_MS = { machine: 100, folder: 1_000 };
const FIRST_LOAD_MS = 15_000;

/** The machines of a folder or a module. Keeps their list and the selected one in step with the files. */
export class MachineSession implements MachineHost {
  readonly #target: string;
  readonly #globals: GlobalsOptions;
  readonly #spare = new SpareProcess();
  readonly #listeners = new Set<(state: MachinePageState) => void>();
  /** The runs of the machines that were selected before. */
  readonly #runs = new Map<string, PlayedRun>();
  readonly #files = new PathWatcher(POLL_MS.machine, () => this.#onSave());
  // A missing import may have appeared.
  readonly #around = new PathWatcher(POLL_MS.folder, () => (this.#lacksModule ? this.#reload() : this.#rescan()));
  #scanner = new MachineProcess();
  #scans: Promise<void> = Promise.resolve();
  #isScanDue = false;
  #scanProblem: string | undefined;
  #listed: readonly ListedMachine[] = [];
  #current: { machine: ListedMachine; readonly player: MachinePlayer } | undefined;
  #loadedAt = 0;
  #savedAt: number | undefined;
  #isStopped = false;

  constructor(target: string, globals: GlobalsOptions) {
    this.#target = target;
    this.#globals = globals;
  }

  /** @throws SynodError `USAGE` if a folder has no machine, or `MACHINE_V6`, which no save can correct. */
  async start(): Promise<void> {
    this.#spare.warm();
    const { machines, paths } = await this.#scanner.ask('list', this.#target);
    // In a module, a parent follows its children.
    const first = paths.length === 0 ? machines.at(-1) : (machines.find(({ reason }) => !reason) ?? machines[0]);
    if (!first)
      throw usageError(`No file below ${this.#target} calls createMachine; name a folder or a module with a machine.`);
    this.#listed = machines;
    this.#select(first);
    if (paths.length > 0 && machines.length > 1) return;
    const [, reason] = /^MACHINE_V6: (.*)/s.exec((await this.#firstProblem()) ?? '') ?? [];
    if (reason) throw new SynodError('MACHINE_V6', reason);
  }

  /** Waits for the first load. The page reports one that takes longer. */
  #firstProblem(): Promise<string | undefined> {
    return new Promise((resolve) => {
      setTimeout(() => resolve(undefined), FIRST_LOAD_MS).unref();
      this.subscribe(({ isLoading, problem }) => isLoading || resolve(problem));
    });
  }

  subscribe(listener: (state: MachinePageState) => void): () => void {
    this.#listeners.add(listener);
    this.#publish([listener]);
    return () => this.#listeners.delete(listener);
  }

  async handle(request: MachineRequest): Promise<MachineReply> {
    if (request.type !== 'select') return this.#current?.player.handle(request);
    if (request.id === this.#current?.machine.id) return undefined;
    // A page can name only what the command has found.
    const machine = this.#listed.find(({ id }) => id === request.id);
    if (!machine) throw usageError('This machine is not in the list.');
    this.#select(machine);
    return undefined;
  }

  async answer(question: GuideQuestion): Promise<GuideAnswer> {
    if (!this.#current || this.#isStopped) throw usageError('The machine is not loaded.');
    const { guide, run } = this.#current.player;
    return guide.answer(question, run);
  }

  stop(): void {
    this.#isStopped = true;
    for (const part of [this.#files, this.#around, this.#current?.player, this.#scanner, this.#spare]) part?.stop();
  }

  get #lacksModule(): boolean {
    return this.#current?.player.state.problem?.startsWith('MODULE_NOT_FOUND') === true;
  }

  #select(machine: ListedMachine): void {
    if (this.#current) this.#runs.set(this.#current.machine.id, this.#current.player.run);
    this.#current?.player.stop();
    const run = this.#runs.get(machine.id) ?? { steps: [] };
    this.#current = { machine, player: new MachinePlayer(run, this.#globals, this.#spare, () => this.#publish()) };
    this.#savedAt = undefined;
    this.#reload();
  }

  #onSave(): void {
    this.#savedAt = Date.now();
    this.#reload();
  }

  #reload(): void {
    this.#loadedAt = Date.now();
    // This process compiles the modules for the others.
    forgetTsProjects();
    void this.#current?.player.reload(this.#current.machine);
    this.#rescan();
  }

  #rescan(): void {
    if (this.#isScanDue) return;
    this.#isScanDue = true;
    this.#scans = this.#scans.then(async () => {
      this.#isScanDue = false;
      if (this.#isStopped) return;
      if (this.#scanner.hasEnded) this.#scanner = new MachineProcess();
      this.#scanProblem = await this.#scan().then(
        () => undefined,
        (error) => `Saves may not be noticed. ${problemOf(error)}`,
      );
      this.#publish();
    });
  }

  async #scan(): Promise<void> {
    const current = this.#current;
    const readAt = Date.now();
    if (!current) return;
    const { setup } = this.#globals;
    const modules = [current.machine.file, ...(setup === undefined ? [] : [setup])].map((file) => resolve(file));
    const cases = [undefined, current.machine.name].flatMap((name) => casesPathsOf(modules[0] as string, name));
    const { files, configs } = await this.#scanner.ask('imports', [...modules, ...cases]);
    this.#files.watch([...files, ...configs], this.#loadedAt);
    const { machines, paths } = await this.#scanner.ask('list', this.#target);
    this.#around.watch([...paths, ...files.map(dirname)], readAt);
    const before = this.#listed;
    this.#listed = machines;
    const successor = current === this.#current && !this.#isStopped && successorOf(current.machine, before, machines);
    if (!successor || (successor.id === current.machine.id && successor.reason === current.machine.reason)) return;
    current.machine = successor;
    this.#reload();
  }

  #publish(listeners: Iterable<(state: MachinePageState) => void> = this.#listeners): void {
    if (!this.#current) return;
    const { machine: selected, player } = this.#current;
    // A machine stays listed while its file has a syntax error or is missing.
    const others = this.#listed.filter(({ file, name }) => name !== undefined || file !== selected.file);
    const listed = others.some(({ id }) => id === selected.id) ? others : [...others, selected];
    const problem = player.state.problem ?? this.#scanProblem;
    for (const listener of listeners) listener({ ...player.state, problem, listed, selected, savedAt: this.#savedAt });
  }
}

/** Finds a machine in a new list: under its id, or as a new entry with its file or its name. */
function successorOf(machine: ListedMachine, before: readonly ListedMachine[], now: readonly ListedMachine[]) {
  const added = now.filter(({ id, name }) => name !== undefined && !before.some((each) => each.id === id));
  return (
    now.find(({ id }) => id === machine.id) ??
    added.find(({ file }) => file === machine.file) ??
    added.find(({ name }) => name === machine.name)
  );
}
