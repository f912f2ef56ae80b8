import { address } from '@synod/protocol';
import type { SnapshotEvent } from '@synod/protocol/internal/host';
import type { CellRegistry } from '../cells/cells.ts';
import { RecorderCell } from '../cells/recorder-cell.ts';
import type { CellHost } from '../host.ts';
import type { MessageRouter } from '../router.ts';
import { type SnapshotHost, SnapshotService } from './service.ts';

interface Parts extends Pick<SnapshotHost, 'node' | 'incarnationId' | 'recipe' | 'cluster' | 'send'> {
  readonly cells: CellRegistry;
}

/** Starts the actor that takes part in snapshots, and returns the service that it reports to. */
export async function startSnapshots(host: CellHost, post: MessageRouter, parts: Parts): Promise<SnapshotService> {
  const { node, cells, recipe } = parts;
  const service = new SnapshotService({ ...host, ...parts, services: cells.services });
  post.recorder = recipe.name;
  post.arrived = (envelope) => service.arrived(envelope);
  const cell = new RecorderCell(host, address(recipe.name, node), recipe.protocol, {});
  await cells.start(recipe.name, cell, (event) => service.emitted(event as SnapshotEvent));
  return service;
}
