import type { ClusterLocation } from '@synod/cluster/client/connect';
import { EXIT, Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { withApiOptions } from './cluster.ts';

const HELP = `
Examples:
  synod kv doctor
  synod kv doctor --endpoint https://10.0.0.1:7401 --cacert ca.pem --strict --json

Exit status:
  0  no error found; with --strict, no warning either
  1  an error found; with --strict, a warning too
  2  invalid input: flags, files
  4  the cluster is not running, or no node responds`;

export function addDoctorCommand(program: Command): void {
  withApiOptions(program.command('doctor'))
    .description('look at a key-value store and say what is wrong, and what to do')
    .option('--strict', 'fail on warnings too')
    .addHelpText('after', HELP)
    .action(async (options: ClusterLocation & { readonly strict?: boolean }) => {
      const [{ examineCluster }, { diagnose }, { describeFindings }, { comparisonsOf }] = await Promise.all([
        import('@synod/cluster/doctor/examine'),
        import('@synod/cluster/doctor/diagnose'),
        import('@synod/cluster/doctor/describe'),
        import('@synod/cluster/doctor/replicas'),
      ]);
      const examination = await examineCluster(options);
      const findings = diagnose(examination);
      const ok = !findings.some(({ severity }) => severity === 'error' || options.strict);
      const answered = examination.answering.map(({ node }) => node);
      const json = { ok, answered, findings, comparisons: comparisonsOf(examination) };
      new Output(options.json === true).result(describeFindings(findings, examination), json);
      if (!ok) process.exitCode = answered.length === 0 ? EXIT.unreachable : EXIT.failed;
    });
}
