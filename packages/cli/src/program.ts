import { EXIT_HELP } from '@synod/terminal/output';
import type { Command } from 'commander';
import { addCheckCommand } from './commands/check.ts';
import { addClusterCommands } from './commands/cluster.ts';
import { addCopyCommand } from './commands/copy.ts';
import { addEntitiesCommand } from './commands/entities.ts';
import { addExperimentCommand } from './commands/experiment.ts';
import { addExplainCommand } from './commands/explain.ts';
import { addFaultCommand } from './commands/faults.ts';
import { addGenerateCommand } from './commands/generate.ts';
import { addHistoryCommand } from './commands/history.ts';
import { addInspectCommand } from './commands/inspect.ts';
import { addKvCommand } from './commands/kv.ts';
import { addMutantsCommand } from './commands/mutants.ts';
import { addMutateCommand } from './commands/mutate.ts';
import { addNewCommand } from './commands/new.ts';
import { addPropertyCommand } from './commands/property.ts';
import { addRecoverCommand } from './commands/recover.ts';
import { addReplayCommand } from './commands/replay.ts';
import { addRequestCommand } from './commands/request.ts';
import { addRunCommand } from './commands/run.ts';
import { addShapeCommand } from './commands/shape.ts';
import { addSimCommand } from './commands/sim.ts';
import { addTortureCommand } from './commands/torture.ts';
import { addValidateCommand } from './commands/validate.ts';
import { addWorkerCommand } from './commands/worker.ts';
import { formatOverview } from './help.ts';
import { addManuals, createRootCommand } from './root-command.ts';

/** The `synod` command with all its subcommands. */
export function createProgram(): Command {
  const program = createRootCommand();
  addRunCommand(program);
  addClusterCommands(program);
  addRequestCommand(program);
  addInspectCommand(program);
  for (const command of program.commands) command.addHelpText('after', EXIT_HELP);
  // The commands below document exit statuses of their own.
  addNewCommand(program);
  addCheckCommand(program);
  addSimCommand(program);
  addTortureCommand(program);
  addHistoryCommand(program);
  addGenerateCommand(program);
  addPropertyCommand(program);
  addReplayCommand(program);
  addMutantsCommand(program);
  addWorkerCommand(program);
  addMutateCommand(program);
  addValidateCommand(program);
  addExperimentCommand(program);
  addShapeCommand(program);
  addEntitiesCommand(program);
  addCopyCommand(program);
  addRecoverCommand(program);
  addExplainCommand(program);
  addManuals(program);
  addKvCommand(program);
  addFaultCommand(program);
  // Set last, so that no subcommand inherits it. The overview omits the short forms, but typos of them get suggestions.
  return program.configureHelp({ formatHelp: formatOverview });
}
