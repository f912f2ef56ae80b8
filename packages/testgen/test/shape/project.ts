import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '@synod/test-support/command/packed';
import { API } from 'typescript/sync';
import { onTestFinished } from 'vitest';
import { ShapeUpdater } from '../../src/shape/update.ts';

const TSCONFIG = {
  compilerOptions: {
    module: 'preserve',
    target: 'es2024',
    strict: true,
    noUnusedLocals: true,
    skipLibCheck: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    checkJs: true,
    types: [],
    paths: { synod: [join(ROOT, 'packages/protocol/dist/index.d.ts')] },
  },
};

/** An app with a stored machine. A process loads a module only once, so each edit moves the app to a new folder. */
export class Project {
  readonly #top = realpathSync(mkdtempSync(join(tmpdir(), 'synod-')));
  #edits = 0;

  constructor(files: Record<string, string>) {
    onTestFinished(() => rmSync(this.#top, { recursive: true }));
    mkdirSync(join(this.#top, 'node_modules'));
    for (const name of ['xstate', 'valibot'])
      symlinkSync(
        realpathSync(join(ROOT, 'packages/testgen/node_modules', name)),
        join(this.#top, 'node_modules', name),
      );
    mkdirSync(this.pathOf(''));
    this.edit({ 'package.json': '{ "type": "module" }', 'tsconfig.json': JSON.stringify(TSCONFIG), ...files });
  }

  pathOf(file: string): string {
    return join(this.#top, `${this.#edits}`, file);
  }

  read(file: string): string {
    return readFileSync(this.pathOf(file), 'utf8');
  }

  edit(files: Record<string, string>): this {
    const old = this.pathOf('');
    this.#edits++;
    cpSync(old, this.pathOf(''), { recursive: true });
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(this.pathOf(file)), { recursive: true });
      writeFileSync(this.pathOf(file), text);
    }
    return this;
  }

  /** Does what `synod shape` does. */
  async shape(reference: string, raises = false) {
    const updater = new ShapeUpdater();
    const update = await updater.update(this.pathOf(reference), raises).finally(() => updater.close());
    if (update.text !== undefined) writeFileSync(update.module, update.text);
    return update;
  }

  /** Replaces each `TODO` of a module by the next answer, and deletes the line that throws. */
  answer(file: string, ...answers: string[]): this {
    const text = this.read(file).replace(/^throw .*\n/m, '');
    return this.edit({ [file]: text.replaceAll(/\bTODO\b/g, () => answers.shift() ?? 'TODO') });
  }

  /** The errors that the app's own type check finds in a file. */
  typeErrorsOf(file: string): string[] {
    const api = new API({ cwd: this.pathOf('') });
    try {
      const { options } = api.parseConfigFile(this.pathOf('tsconfig.json'));
      const program = api.createProgram([this.pathOf(file)], options);
      return program.getSemanticDiagnostics(this.pathOf(file)).map(({ text }) => text);
    } finally {
      api.close();
    }
  }

  load(file: string) {
    return import(this.pathOf(file));
  }
}
