import { parseFilePath, wholeNumber } from '@synod/terminal/options';
import { defineGlobals } from '@synod/workbench/load/globals';
import { type Command, Option } from 'commander';

/** `--cases`: where the values for inputs and events come from. */
export const casesOption = new Option(
  '--cases <module>',
  'MODULE#EXPORT with cases, schemas or arbitraries for inputs, events and actors, or a JSON file with cases; default: the export "cases" of a module with one machine, or MODULE.synod-cases.ts',
).argParser(parseFilePath);
export const childrenOption = new Option('--no-send-to-children', 'send no events straight to child machines');
export const valuesOption = new Option(
  '--values <count>',
  'values to try per event in each world, if no cases are given; default: 8, for a protocol 12',
).argParser(wholeNumber(1, 10_000));

/** Adds `--dom` and `--setup`, which define globals before the command begins, and so before the machine is loaded. */
export const withSetupOption = (command: Command): Command =>
  command
    .option('--setup <module>', 'module to load first; it defines what browsers have and Node has not', parseFilePath)
    .option('--dom', "define a browser's globals first, with the project's happy-dom or jsdom")
    .hook('preAction', () => defineGlobals(command.opts()));
