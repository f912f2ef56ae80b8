import type { MachineRecipe } from '../load/to-machine.ts';
import type { PayloadOptions } from '../payloads/options.ts';
import type { TestRunner } from './runners.ts';

/** How a generated file imports its machine. */
export interface MachineImport {
  /** The machine's module: `./checkout.ts`, `synod/machines/raft`. */
  readonly module: string;
  /** The name of the export, `default` for the default one. */
  readonly name: string;
  /** Whether `name` is a variable or a field, and not an export. */
  readonly isLocal?: boolean;
  /** The role, if the machine belongs to a specification. */
  readonly role?: string;
  /** Whether the module reads the time, the time zone or random numbers while loading. */
  readonly inVirtualTime?: boolean;
  /** Whether the module or its machine needs the globals of a browser. */
  readonly needsDom?: boolean;
  /** The packages that Node cannot load, and that got stand-ins. */
  readonly standIns?: readonly string[];
  /** The runners whose aliases have changed an import. */
  readonly aliasedBy?: readonly ('vitest' | 'jest')[];
  /** Whether a global of a browser, a runner or a bundler got a stand-in. */
  readonly lacksGlobals?: boolean;
  /** The imports of an XState older than 5.19, which got Synod's XState instead. */
  readonly oldXStateImports?: readonly string[];
  /** How the machine is made from the export, if that is not the machine itself. */
  readonly recipe?: MachineRecipe;
}

/** Where the options `check`, `properties` and `cases` are exported. Cases may also be a JSON file. */
export type ExportedOptions = Readonly<
  Partial<Record<'check' | 'properties' | 'cases', Pick<MachineImport, 'module' | 'name'>>>
>;

/** The options of `writeTests`. */
export interface FileOptions extends MachineImport {
  /** The path of the generated file. The file then follows the `tsconfig.json` that applies there. */
  readonly file?: string;
  /** The text of the file that this one replaces. Its constants keep their names. */
  readonly previous?: string | undefined;
  /** Default: `vitest`. */
  readonly runner?: TestRunner;
  /** Default: `typescript`. */
  readonly language?: 'typescript' | 'javascript';
  /** The export that is the tests' `Adapter`. With it, the file imports the machine only if `model` says so. */
  readonly adapter?: Pick<MachineImport, 'module' | 'name'>;
  /** The second argument of `forModel`: the paths of the model's states, or the imported model. */
  readonly model?: readonly string[] | 'import';
  /**
   * The cases of the tests, and the export or JSON file that has them. The tests then read their credentials
   * from there. Without this option, the file has them in clear.
   */
  readonly cases?: Pick<MachineImport, 'module' | 'name'> & { readonly values: PayloadOptions };
  /** The command that generates the file again. */
  readonly command?: string;
  /** A module to import before the machine's: `./setup.ts`. */
  readonly setup?: string;
  /** Asset imports, such as `./logo.svg`, that were empty during generation and must be mocked in Vitest. */
  readonly empty?: readonly string[];
  /** The tsconfig files whose `paths` resolve the module's imports. */
  readonly tsconfigs?: readonly string[];
}
