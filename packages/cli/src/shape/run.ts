import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { writeText } from '@synod/files/internal';
import { forTerminal } from '@synod/terminal/escape';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, EXIT, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { type ShapeUpdate, ShapeUpdater } from '@synod/testgen/internal/shape';
import { modulesBelow } from '@synod/testgen/internal/shape-files';

export interface ShapeFlags {
  readonly check?: boolean;
  readonly draft: boolean;
  readonly raise?: boolean;
  readonly json?: boolean;
}

type Result = Omit<ShapeUpdate, 'text'> & { readonly isWritten: boolean };

function referencesIn(path: string): string[] {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  const modules = modulesBelow(path);
  if (modules.length > 0) return modules;
  throw usageError(`No machine below "${path}" has a module of versions; name one, as in "synod shape src/order.ts".`);
}

/** Runs `synod shape`. Returns the exit code. */
export async function runShape(paths: readonly string[], flags: ShapeFlags, output: Output): Promise<number> {
  const references = (paths.length > 0 ? paths : ['.']).flatMap(referencesIn);
  if (flags.raise && references.length > 1) throw usageError('--raise applies to one machine; name it.');
  // An app's module may behave differently in production, as it does for `synod check`.
  process.env.NODE_ENV ??= 'test';
  const updater = new ShapeUpdater();
  const status = createStatusLine(output);
  const updates = new Map<string, ShapeUpdate>();
  try {
    for (const reference of references) {
      if (references.length > 1) status.update(forTerminal(reference));
      const update = await updater.update(reference, flags.raise);
      updates.set(update.module, update);
    }
  } finally {
    status.stop();
    updater.close();
  }
  const results = [...updates.values()].map(({ text, ...update }): Result => {
    const isWritten = text !== undefined && !flags.check && (flags.draft || update.questions.length === 0);
    if (isWritten) writeText(update.module, text, { replaces: 'module of versions', isEdit: true });
    return { ...update, isWritten };
  });
  output.result(forTerminal(results.flatMap(describe)).join('\n'), { modules: results });
  const isDone = ({ outcome, isWritten, questions }: Result) =>
    outcome === 'current' || (isWritten && questions.length === 0);
  return results.every(isDone) ? EXIT.ok : EXIT.failed;
}

function describe({ module, outcome, version, questions, notes, isWritten }: Result): string[] {
  if (outcome === 'current') return [`${module} is up to date (version ${version}).`];
  const asked = questions.map(
    ({ text, proposal }) => `  ? ${text}${proposal ? ` Proposal: ${proposal.replaceAll(/\n\s*/g, ' ')}` : ''}`,
  );
  const count = countWithNoun(questions.length, 'question');
  if (!isWritten && outcome === 'created') return [`${module} does not exist. Run "npx synod shape" for its machine.`];
  if (!isWritten)
    return [
      `${module} is outdated${asked.length > 0 ? `, and the change raises ${count}` : ''}. Run "npx synod shape".`,
      ...asked,
    ];
  const remarks = notes.map((note) => `  ${note}`);
  if (outcome === 'created')
    return [
      `Wrote ${module} (version ${version}). Commit it, and pass ...versions to storedMachine, entities or spawn:`,
      `  import { versions } from './${basename(module)}';`,
      ...remarks,
    ];
  if (outcome === 'updated')
    return [`Updated ${module}. It keeps version ${version}, so you can roll back.`, ...remarks];
  if (asked.length === 0)
    return [
      `Added version ${version} to ${module}. It asks nothing, but earlier code will not run what this version stores.`,
      ...remarks,
    ];
  return [
    `Added version ${version} to ${module}, with ${count}:`,
    ...asked,
    ...remarks,
    'Replace each TODO there by your answer, and delete the line that throws.',
  ];
}
