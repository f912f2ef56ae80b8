import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { createJson, readJsonIfExists, replaceJson } from './json-file.ts';

/** File in the data directory with the addresses of the cluster. It exists only while the cluster is running. */
const STATE = 'cluster.json';

const state = v.strictObject({
  version: v.literal(1),
  /** The kind of cluster. Files of earlier versions do not have it; there it is always `kv`. */
  kind: v.optional(v.picklist(['kv', 'swim', 'mutex', 'protocol']), 'kv'),
  cluster: v.string(),
  pid: v.pipe(v.number(), v.integer(), v.minValue(1)),
  control: v.strictObject({ url: v.pipe(v.string(), v.url()), token: v.string() }),
  /** The API credentials for commands, if the store has users or certificates. */
  access: v.optional(
    v.object({ token: v.optional(v.string()), ca: v.optional(v.string()), anyHost: v.optional(v.boolean()) }),
  ),
  /** The HTTP API of each node. */
  apis: v.record(v.string(), v.pipe(v.string(), v.url())),
});
export type ClusterState = v.InferOutput<typeof state>;

/**
 * Reads the state file. The cluster may no longer be running.
 * @throws SynodError `DATA_DIRECTORY_CORRUPT`, `DATA_DIRECTORY_UNUSABLE`.
 */
export const readState = (directory: string): Promise<ClusterState | undefined> =>
  readJsonIfExists(join(directory, STATE), state);

/**
 * Creates the state file. Returns false if it already exists.
 * Only its owner can read the file, because it contains tokens.
 * @throws SynodError `DATA_DIRECTORY_UNUSABLE`.
 */
export const createState = (directory: string, running: ClusterState): Promise<boolean> =>
  createJson(join(directory, STATE), running);

/** Replaces the state file. @throws SynodError `DATA_DIRECTORY_UNUSABLE`. */
export const writeState = (directory: string, running: ClusterState): Promise<void> =>
  replaceJson(join(directory, STATE), running);

export const removeState = (directory: string): Promise<void> => rm(join(directory, STATE), { force: true });
