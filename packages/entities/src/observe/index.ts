import { METRICS_TYPE } from '@synod/replicated/internal/observe';
import type { Entities, EntitiesApi } from '../api/types.ts';
import { partsOfEntities } from '../client/parts.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { instrumentEntities } from './instrument.ts';
import { backlogOf, createEntityMetrics, EntityCounts, waitsOf } from './metrics.ts';
import { type TroubleReading, troubleReader } from './trouble.ts';

/** The result of `observeEntities`. */
export interface EntitiesObserver {
  /** The metrics of this instance, in Prometheus' text format. */
  metrics(): Promise<string>;
  /** The `Content-Type` of that text. */
  readonly contentType: string;
  /** Stops counting and tracing. */
  stop(): void;
}

/**
 * Collects metrics of entities, and creates spans if an OpenTelemetry SDK is already registered.
 * Call it on every instance.
 * @throws SynodError `ENTITY_INVALID`.
 */
export function observeEntities(...all: readonly Pick<Entities, 'name' | 'status'>[]): EntitiesObserver {
  const invalid = (advice: string) => entityInvalidError('arguments of observeEntities', advice);
  if (all.length === 0) throw invalid('pass at least one result of entities()');
  const observed = all.map((entities, at) => {
    const parts = partsOfEntities.get(entities);
    if (!parts) throw invalid('pass the awaited results of entities()');
    if (parts.isObserved || all.slice(0, at).some(({ name }) => name === entities.name))
      throw invalid(`observe "${entities.name}" only once`);
    const readTrouble = troubleReader(entities as EntitiesApi, parts.owner.wallTime);
    return { entities, parts, counts: new EntityCounts(), readTrouble };
  });
  const { histograms, registry } = createEntityMetrics();
  const undos = observed.flatMap(({ parts, counts }) => instrumentEntities(parts, counts, histograms));
  const metrics = async () => {
    const [backlogs, troubles] = await Promise.all([
      Promise.all(observed.map(({ parts }) => backlogOf(parts.newest?.() ?? parts))),
      Promise.all(observed.map(({ readTrouble }) => readTrouble())),
    ]);
    return registry.text(
      observed.map(({ entities, parts, counts }, at) => ({
        name: entities.name,
        ...entities.status(),
        ...(parts.newest?.() ?? parts).strandedCounts(),
        waits: waitsOf(parts.newest?.() ?? parts),
        backlog: backlogs[at],
        trouble: troubles[at] as TroubleReading,
        ...counts,
      })),
    );
  };
  for (const { parts } of observed) parts.metrics = metrics;
  return {
    contentType: METRICS_TYPE,
    metrics: () => (observed[0]?.parts.newest?.()?.metrics ?? metrics)(),
    stop() {
      for (const undo of undos.splice(0)) undo();
    },
  };
}
