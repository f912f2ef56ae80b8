import type { CheckResult } from '@synod/checker';
import { natsOptions } from '@synod/nats';
import { runJob } from '@synod/nats/internal/queue';
import { type Specification, SynodError } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import type { SeedRange, SeedsResult, SpecificationReference } from '@synod/simulator/internal';
import { countWithNoun, type Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import * as v from 'valibot';
import type { MutantFinding, MutantJob } from '../mutants/jobs.ts';
import { jobRequirementsOf, protocolFingerprintOf } from './code.ts';
import * as schemas from './tasks.ts';
import { printRemark, warn } from './warn.ts';

/** The NATS server on which a command finds its workers. */
interface Workers {
  readonly url: string;
  /** Cancels the job. */
  readonly signal: AbortSignal;
  readonly output: Output;
}

interface RemoteJobSpec {
  readonly specification: Specification;
  readonly reference: SpecificationReference;
  readonly options: object;
}

/** Runs ranges of seeds on remote workers, for `synod sim`. */
export function distributeSeeds(
  workers: Workers,
  { specification: { name }, reference, options }: RemoteJobSpec,
  shares: Iterable<SeedRange>,
  add: (result: SeedsResult) => void,
): Promise<void> {
  const protocol = protocolFingerprintOf({ name, reference });
  function* tasks() {
    for (const seeds of shares) yield { kind: 'seeds', protocol, seeds, options };
  }
  return spread(workers, [protocol], tasks(), ({ seeds }, json) => {
    const result = checked<SeedsResult>(schemas.RemoteSeedsResult, json);
    if (result.runs !== seeds.to - seeds.from + 1) throw invalidResult();
    add(result);
  });
}

/** Runs the jobs of `synod mutants` on remote workers. */
export function distributeSearches(
  workers: Workers,
  jobs: readonly MutantJob[],
  add: (job: MutantJob, finding: MutantFinding) => void,
): Promise<void> {
  const references = new Map(jobs.map(({ reference, protocol: name }) => [reference, name]));
  const protocols = new Map(
    [...references].map(([reference, name]) => [reference, protocolFingerprintOf({ name, reference })]),
  );
  const tasks = new Map(
    jobs.map((job) => {
      const { reference, file: _, ...search } = job;
      return [{ kind: 'search', protocol: protocols.get(reference), search }, job];
    }),
  );
  return spread(workers, [...protocols.values()], tasks.keys(), (task, json) =>
    add(tasks.get(task) as MutantJob, checked<MutantFinding>(schemas.RemoteFinding, json)),
  );
}

/** Checks models on remote workers, for `synod check`. Returns the results that arrived, in the order of the models. */
export async function distributeModels(
  workers: Workers,
  { specification: { name }, reference, options: all }: RemoteJobSpec,
  models: readonly Model[],
): Promise<readonly (readonly [Model, CheckResult])[]> {
  const protocol = protocolFingerprintOf({ name, reference });
  const options = v.parse(schemas.RemoteSearchOptions, all);
  const tasks = models.map((model) => ({ kind: 'model', protocol, model: model.name, options }));
  const results = new Map<string, CheckResult>();
  const progress = createProgressBar(workers.output, models.length, 'models');
  await spread(workers, [protocol], tasks, ({ model }, json) => {
    results.set(model, checked<CheckResult>(schemas.RemoteCheckResult, json));
    progress.update(results.size, `${model} is done`);
  }).finally(progress.stop);
  return models.flatMap((model) => {
    const result = results.get(model.name);
    return result ? [[model, result] as const] : [];
  });
}

function spread<T>(
  { url, signal, output }: Workers,
  protocols: schemas.ProtocolFingerprint[],
  tasks: Iterable<T>,
  onResult: (task: T, json: unknown) => void,
): Promise<void> {
  const nats = natsOptions(url);
  const nobody = `No worker takes this job, so it waits; start one with: synod worker ${nats.servers.join(',')} (add the module of a protocol of your own).`;
  return runJob(nats, {
    needs: jobRequirementsOf(protocols),
    tasks,
    signal,
    onResult(task, result) {
      const { success, output: answer } = v.safeParse(schemas.TaskAnswer, result);
      if (!success) throw invalidResult();
      if ('refused' in answer) throw new SynodError(answer.refused.code, answer.refused.message);
      onResult(task, answer.json);
    },
    onWorkers(count) {
      if (count === 0) warn(output, { code: 'NO_WORKER', message: nobody });
      else printRemark(output, `The job has ${countWithNoun(count, 'worker')}.`);
    },
    onRefusal: (worker, reason) =>
      warn(output, { code: 'WORKER_REFUSED', message: `Worker ${worker} cannot take this job. ${reason}` }),
    onTrouble: (error) => warn(output, error),
  });
}

/** Validates a result and returns the original. A parsed copy would order its fields differently from a local run. */
function checked<T>(schema: v.GenericSchema, json: unknown): T {
  if (v.is(schema, json)) return json as T;
  throw invalidResult();
}

const invalidResult = (): SynodError =>
  new SynodError('RESULT_INVALID', 'A worker sent an invalid result; check who else publishes to synod-jobs.>.');
