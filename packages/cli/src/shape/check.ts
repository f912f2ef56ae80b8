import { appModulesOf, referenceOf } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import { modulesBelow, modulesBeside } from '@synod/testgen/internal/shape-files';

// `synod check` often is the only step that an app's CI has, so it also fails for an outdated module of versions.

/** @throws SynodError `SHAPE_OUTDATED`, and as `synod shape`. */
async function checkShapes(modules: readonly string[]): Promise<void> {
  if (modules.length === 0) return;
  const { ShapeUpdater } = await import('@synod/testgen/internal/shape');
  const updater = new ShapeUpdater();
  try {
    for (const each of modules) {
      const { module, outcome } = await updater.update(each);
      if (outcome !== 'current')
        throw new SynodError(
          'SHAPE_OUTDATED',
          `${module} is outdated, because its machine has changed. Run "npx synod shape".`,
        );
    }
  } finally {
    updater.close();
  }
}

/** Checks the modules of versions for the loaded module of a machine, and for those that it imports. */
export const checkShapesOf = (reference: string): Promise<void> =>
  checkShapes([...appModulesOf(referenceOf(reference.replace(/#.*/s, '')).file).keys()].flatMap(modulesBeside));

export const checkShapesBelow = (folder: string): Promise<void> => checkShapes(modulesBelow(folder));
