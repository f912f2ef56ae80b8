import { assert } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { checkNodeOptions, type SnapshotRecipe } from '@synod/protocol/internal/host';
import { recorder } from './recorder.ts';

/** The options of `chandyLamport`. */
export interface ChandyLamportOptions {
  /**
   * The participating nodes. The list must be the same on each. Not needed in a cluster, where all members take part.
   */
  readonly nodes?: readonly string[];
}

/**
 * Creates the option `snapshots` of `createSystem`.
 * @throws AssertionError when the list has anything but names of nodes.
 */
export function chandyLamport(options: ChandyLamportOptions = {}): SnapshotRecipe {
  checkNodeOptions('chandyLamport', options, 'nodes');
  const { nodes = [] } = options;
  for (const name of nodes) assert(isName(name), `"${name}" names no node`);
  return { name: 'snapshot', protocol: recorder, nodes };
}
