/** trivet drill */

import type { Command } from 'commander';
import type { DrillReportOptions } from '../drill/drill-report.ts';
import type { Flags } from '../flags.ts';
import type { Subcommand } from './subcommand.ts';

const list: Subcommand = {
  name: 'list',
  summary: 'list all drills; with a cluster file also whether each can run on this cluster now, and on which hosts',
  examples: ['trivet drill list', 'trivet drill list -f cluster.yaml'],
  define: (command, flags) =>
    flags
      .cluster(command)
      .addOption(flags.output('name'))
      .action(async (options) => {
        const { drillList } = await import('../drill/drill-list.ts');
        await drillList(options);
      }),
};

const run: Subcommand = {
  name: 'run',
  summary: 'run drills one after another (exit 1 if one fails, 3 if one is inconclusive or refused)',
  examples: ['trivet drill run machine-power-off', 'trivet drill run apiserver-killed --html report.html'],
  define: (command, flags) =>
    addRunOptions(command.argument('<name...>', 'names from trivet drill list'), flags)
      .option('--victim <host>', 'run on this host instead of the one that the drill chooses')
      .option('--hold <seconds>', 'how long the fault lasts', flags.number('a whole number of seconds, 1 to 900.', 1, 900))
      .action(async (names: readonly string[], options) => {
        const { drillRun } = await import('../drill/drill-run.ts');
        process.exitCode = await drillRun({ kind: 'named', names }, options);
      }),
};

const suite: Subcommand = {
  name: 'suite',
  summary: 'run all drills that apply to this cluster, except loads and repairs',
  examples: ['trivet drill suite', 'trivet drill suite --only network --md report.md'],
  define: (command, flags) =>
    addRunOptions(command, flags)
      .option('--only <group>', 'only drills of this group, such as load or repair (repeatable)', flags.list)
      .action(async (options) => {
        const { drillRun } = await import('../drill/drill-run.ts');
        process.exitCode = await drillRun({ kind: 'suite', groups: options.only ?? [] }, options);
      }),
};

const report: Subcommand = {
  name: 'report',
  summary: 'judge recordings of drills, and compare them (exit 1 if one fails, 3 if one is inconclusive)',
  examples: ['trivet drill report recording.ndjson.gz', 'trivet drill report before.ndjson after.ndjson --html compare.html'],
  define: (command, flags) =>
    addReportOptions(command.argument('<file...>', 'recordings: .ndjson or .ndjson.gz'), flags).action(
      async (files: readonly string[], options: DrillReportOptions) => {
        const { drillReport } = await import('../drill/drill-report.ts');
        process.exitCode = await drillReport(files, options);
      },
    ),
};

export const drill: Subcommand = {
  name: 'drill',
  summary: 'cause a real failure and measure what clients see',
  examples: ['trivet drill list', 'trivet drill run machine-power-off'],
  subcommands: [list, run, suite, report],
};

function addRunOptions(command: Command, flags: Flags): Command {
  return addReportOptions(flags.cluster(command), flags)
    .option('-y, --yes', 'do not ask for confirmation')
    .option(
      '--clients-on <host>',
      'run clients on this host, beside those on this computer (repeatable; default: a worker and every control-plane node; in a small lab only the worker)',
      flags.list,
    )
    .option('--allow-downtime', 'allow drills that break the quorum of etcd: the cluster accepts no writes meanwhile')
    .option('--application', 'also measure a small application with one of its two replicas on the victim; the fault then lasts 60 s')
    .option('--url <url>', 'also measure your own application at this URL')
    .option('--client <command>', 'also measure your own client, which prints the number of each acknowledged write on a line')
    .option('--client-stored <command>', 'with --client: prints the numbers that are stored, after the drill')
    .option('--known-problem <text>', 'run although trivet status reports a problem with this text (repeatable)', flags.list)
    .option('--half-rate', 'open 10 connections a second instead of 20, if the clients overload the hosts')
    .option('--client-go-defaults', 'use the default timeouts of client-go: silent connections are closed after 45 s instead of 6 s');
}

function addReportOptions(command: Command, flags: Flags): Command {
  return command
    .option('--html <path>', 'write the report as one self-contained web page')
    .option('--md <path>', 'write the report as Markdown')
    .option('--budget <name=ms>', 'override a budget of the scheme, such as new-connections=650 or watch@w1=3000 (repeatable)', flags.list)
    .option('--verbose', 'show every event of the recording')
    .addOption(flags.output());
}
