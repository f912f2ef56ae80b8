import { EXIT_HELP } from '@synod/terminal/output';
import type { Command } from 'commander';
import { manualOfCommand } from '../manual.ts';
import { addBackupCommands } from './backup.ts';
import { addDoctorCommand } from './doctor.ts';
import { addKeyCommands } from './keys.ts';
import { addMemberCommands } from './member.ts';
import { addNodeCommands } from './node.ts';
import { addShardCommands } from './shard.ts';

const HELP = `
"synod run kv" starts a store on this computer, "synod status" shows it, and "synod stop" stops it.
You can leave out "kv": "synod put" is "synod kv put".

Examples:
  synod kv put greeting hello
  synod kv get greeting --endpoint http://127.0.0.1:7401
  synod kv backup kv.jsonl`;

/** Adds `synod kv`, and the short form of each of its commands. */
export function addKvCommand(program: Command): void {
  const kv = program
    .command('kv')
    .description('use and operate the replicated key-value store')
    .addHelpText('after', () => `${HELP}\n${EXIT_HELP}\n\nManual: ${manualOfCommand('kv')}`);
  for (const parent of [kv, program]) addStoreCommands(parent);
  kv.commandsGroup('Help:').helpCommand(true);
}

function addStoreCommands(parent: Command): void {
  const first = parent.commands.length;
  addKeyCommands(parent.commandsGroup('Keys:'));
  addBackupCommands(parent.commandsGroup('Backups:'));
  addMemberCommands(parent.commandsGroup('Nodes:'));
  addShardCommands(parent);
  for (const command of parent.commands.slice(first)) command.addHelpText('after', EXIT_HELP);
  // The commands below document exit statuses of their own.
  addNodeCommands(parent);
  addDoctorCommand(parent);
}
