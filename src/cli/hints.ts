/** Guesses what the user meant by a command line that was refused. */
import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { shellQuote } from '../support/shell-quote.ts';
import { canonicalizeNames, systems } from '../systems/registry.ts';
import { isModulePath } from './module.ts';
import { EXTERNAL_PROGRAM_ROLES, runOptions } from './run-options.ts';

type Args = readonly string[];

/** The guess from the spelling alone with which Commander and `listNamesWithSuggestion` end a message. */
const SPELLING_GUESS = /(\s\(Did you mean .*\?\)|; did you mean \S+\?)$/;

const HINT_BY_MISSING_COMMAND = new Map<string | undefined, string>([
  ['prove', 'to prove the specification, use npm run prove in a clone'],
  ['run', 'examples/paxos.ts runs Paxos, and synod --help lists the commands'],
]);

/** Adds a hint to an error message, if the arguments show a common mistake. */
export function withHint(message: string, args: Args): string {
  const hint =
    HINT_BY_MISSING_COMMAND.get(args[0]) ??
    suggestCheck(args) ??
    suggestQuotes(args) ??
    suggestOption(args) ??
    suggestExtension(args) ??
    suggestRole(args);
  return hint === undefined ? message : `${message.replace(SPELLING_GUESS, '')} (${hint})`;
}

const findSystem = (word: string) =>
  systems.find(({ name }) => name === canonicalizeNames(word, undefined).system);

/** For `synod paxos` and `synod trace run.jsonl`. */
function suggestCheck([command = '', file = '']: Args): string | undefined {
  if (['trace', 'history'].includes(command) && /^[^-].*\./.test(file))
    return `did you mean synod ${command} check ${shellQuote(file)}?`;
  if (!findSystem(command) && !isModulePath(command)) return undefined;
  return `did you mean synod check ${shellQuote(command)}?`;
}

/** For `--acceptor node acceptor.mjs`. */
function suggestQuotes(args: Args): string | undefined {
  for (const [index, flag] of args.entries()) {
    if (!EXTERNAL_PROGRAM_ROLES.some((role) => flag === `--${role}`)) continue;
    const rest = args.slice(index + 1);
    const end = rest.findIndex((word) => word.startsWith('--') || systems.some(({ name }) => name === word));
    const words = end === -1 ? rest : rest.slice(0, end);
    if (words.length > 1) return `a command needs quotes: ${flag} ${shellQuote(words.join(' '))}`;
  }
  return undefined;
}

/** For `--terms 2`, `--nodes 3`, `--variant NAME`, `--time 5` and `--acceptors "node acceptor.mjs"`. */
function suggestOption(args: Args): string | undefined {
  if (!args.includes('check') || !['check', 'lab'].includes(args[0] ?? '')) return undefined;
  const words = args.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  if (words.includes('--terms')) return 'to bound the terms of Raft, use --campaigns';
  const system = words.map(findSystem).find(Boolean);
  if (system && words.includes('--variant')) return 'to check a mutant, use --mutant';
  const size = ['servers', 'acceptors'].find((name) => system?.configuration.shape[name]);
  if (size && words.includes('--nodes') && !system?.configuration.shape['nodes'])
    return `to set the size of the cluster, use --${size}`;
  // A config file may name a system that has the bound `time`.
  const mayHaveTime = (word: string) => word === '--config' || findSystem(word)?.configuration.shape['time'];
  if (words.includes('--time') && !words.some(mayHaveTime)) return runOptions.timeout.hint;
  const role = EXTERNAL_PROGRAM_ROLES.find((name) =>
    words.some(
      (word, index) => words[index - 1] === `--${name}s` && /[a-z]/i.test(word) && /[ ./]/.test(word),
    ),
  );
  return role && `to check a program, use --${role}`;
}

/** For `synod check lock` next to lock.mjs. */
function suggestExtension([command, name]: Args): string | undefined {
  if (command !== 'check' || !name || findSystem(name)) return undefined;
  const file = ['mjs', 'js', 'ts', 'mts', 'cjs', 'cts']
    .map((extension) => `${name}.${extension}`)
    .find(existsSync);
  return file && `did you mean ${shellQuote(file)}?`;
}

const PROGRAM_FILE = /\.(py|rb|go|rs|java|jar|c|cpp|sh|exe)$/;

/** For `synod check acceptor.mjs` and `synod check paxos acceptor.mjs`. */
function suggestRole([command, first = '', second = '']: Args): string | undefined {
  const system = findSystem(first)?.name;
  const file = system ? second : first;
  if (command !== 'check' || !existsSync(file) || mayExportSystem(file)) return undefined;
  const roles = EXTERNAL_PROGRAM_ROLES.filter((role) => !system || runOptions[role].roleOf.includes(system));
  const fileName = basename(file).toLowerCase().replace('raft', 'server');
  const role =
    roles.find((name) => fileName.includes(name)) ?? ((system || PROGRAM_FILE.test(file)) && roles[0]);
  if (!role) return undefined;
  return `to check a program, give the command that starts it: synod check ${system ?? runOptions[role].roleOf[0]} --${role} "COMMAND"`;
}

function mayExportSystem(file: string): boolean {
  try {
    return /\.[cm]?[jt]s$/.test(file) && /\bexports?\b/.test(readFileSync(file, 'utf8'));
  } catch {
    // A file that cannot be read has its own error message.
    return true;
  }
}
