/** Bad input on the command line: exit status 2, and one line on standard error that names the place, the value and what was expected. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { InputError } from '../../src/support/input-error.ts';
import { isWindows } from '../windows.ts';
import { reportIn, spawnSynod, synod, temporaryFolder } from './run.ts';
import { modules, refused, type Words } from './words.ts';

describe('command-line validation', () => {
  test.each<[string, Words]>([
    ['nonsense', ['nonsense']],
    ['check --nonsense', ['--nonsense']],
    ['check --acceptorss 3', ['--acceptorss', 'Did you mean --acceptors?']],
    ['check --acceptor 3', ['--acceptor', '"3"', 'expected a command line', '--acceptors']],
    ['check raft --memberships s1,s2', ['--memberships', '"s1,s2"', 'expected two or more lists']],
    ['check raft --memberships s1,s2/s1,s4', ['--memberships', 'expected servers from s1 to s3']],
    ['check raft --pre-vote --election timely', ['--pre-vote', 'expected the asynchronous election']],
    ['trace record raft --snapshots', ['--snapshots', 'only the messages in Figure 2']],
    ['check --server x', ['--server', '"x"', 'requires the system raft', '"paxos"']],
    ['check raft --server s1=x', ['--server', '"s1=x"', 'expected a program for s2, s3']],
    ['check raft --server x --election timely', ['--election', '"timely"', 'expected asynchronous']],
    ['check raft --quick', ['--quick: requires --server']],
    ['check raft --server x --quick --entries 2', ['--entries', 'cannot be combined with --quick']],
    ['check raft --server x --snapshots', ['--snapshots', 'announces snapshots', '--compactions']],
    ['check raft --server x --pre-vote', ['--pre-vote', 'cannot be combined with --server']],
    ['check paxos voting', ['check', 'Expected 1 argument', '2']],
    ['check --acceptors', ['--acceptors', 'argument missing']],
    ['replay', ['file']],
    ['list paxus', ['"paxus"', 'did you mean paxos?']],
    ['suite paxos', ['suite', 'Expected 0 arguments']],
    ['check paxus', ['system', '"paxus"', 'expected', ...modules, 'did you mean paxos?']],
    ['check --mutant own-valeu', ['--mutant', 'did you mean own-value?']],
    ['check --property agrement', ['--property', 'did you mean agreement?']],
    ['check ./no-such-module.ts', ['./no-such-module.ts', 'no such file', 'expected a module']],
    ['check --mutant nobody', ['--mutant', '"nobody"', 'expected', 'own-value']],
    [
      'check lamport-paxos --mutant own-value',
      ['--mutant', '"own-value"', 'lamport-paxos', 'expected the system paxos'],
    ],
    ['check voting --mutant nobody', ['--mutant', '"nobody"', 'voting has no mutants', 'multi-paxos']],
    [
      'check multi-paxos --mutant own-value',
      ['--mutant', '"own-value"', 'expected, for the system multi-paxos, one of', 'gap-applied'],
    ],
    [
      'check multi-paxos --learning distinguished',
      ['--replicas', 'expected at least 1 replica, because learning is "distinguished"'],
    ],
    [
      'check multi-paxos --ballots 1,2,3',
      ['--ballots', '[1,2,3]', 'expected one number for each of the 2 leaders'],
    ],
    [
      'check replicated-log --decider a-committee',
      ['--decider', '"a-committee"', 'expected single-server, single-decree or multi-paxos'],
    ],
    [
      'check replicated-log --random-walks --property decision-in-reach',
      [
        'decision-in-reach is about what remains reachable',
        'which random walks cannot decide; use an exhaustive check',
      ],
    ],
    ['check multi-paxos --slots 0', ['--slots', '0', 'expected at least 1 slot']],
    ['check multi-paxos --clients wx', ['--clients', '"wx"', 'a sequence of w (write) and r (read)']],
    ['check multi-paxos --clients w,r', ['--replicas', 'nothing', 'at least 1 replica']],
    ['check multi-paxos --replicas 1 --clients w --symmetry on', ['observers', '--symmetry off']],
    ['check multi-paxos --requests all', ['--requests', '"all"', 'expected']],
    ['check multi-paxos --proposers 2', ['--proposers', '2', 'multi-paxos has no such option', '--leaders']],
    [
      'check multi-paxos --property prefix',
      ['--property', 'prefix', 'not applicable', 'at least 2 replicas'],
    ],
    ['check --property truth', ['--property', '"truth"', 'expected', 'agreement', 'P2c']],
    ['check --property agreement --property truth', ['--property', '"truth"', 'expected', 'agreement']],
    ['check voting --property P2c', ['--property', '"P2c"', 'expected']],
    [
      'check lamport-paxos --learners 2',
      ['--learners', '2', 'lamport-paxos has no such option', 'expected', '--acceptors'],
    ],
    [
      'check consensus --acceptors 3',
      ['--acceptors', '3', 'consensus has no such option', 'expected', '--values'],
    ],
    ['check --acceptors 0', ['--acceptors', '0', 'expected at least 1']],
    ['check --acceptors -1', ['--acceptors', '-1', 'expected at least 1']],
    ['check --acceptors 10', ['--acceptors', '10', 'expected at most 9']],
    ['check --acceptors 99999999999999999999', ['--acceptors', '100000000000000000000', 'expected']],
    ['check --acceptors abc', ['--acceptors', '"abc"', 'expected a whole number']],
    ['check --acceptors 2.5', ['--acceptors', '2.5', 'expected a whole number']],
    ['check --acceptors 3,3', ['--acceptors', '"3,3"', 'expected a whole number']],
    ['check --acceptors=', ['--acceptors', '""', 'expected a value']],
    ['check --proposers 0', ['--proposers', '0', 'expected at least 1']],
    ['check --learners -1', ['--learners', '-1', 'expected at least 0']],
    ['check --crashes -1', ['--crashes', '-1', 'expected at least 0']],
    ['check --crashes 1e1', ['--crashes', '"1e1"', 'expected a whole number']],
    ['check --values 0', ['--values', '0', 'expected at least 1']],
    ['check --ballots 0', ['--ballots', '0', 'expected at least 1']],
    ['check --ballots abc', ['--ballots', '"abc"', 'expected', 'number of ballots']],
    ['check --ballots 1,abc', ['--ballots', '"1,abc"', 'expected', 'number of ballots']],
    ['check --ballots 1,2,3', ['--ballots', '[1,2,3]', 'expected one number for each of the 2 proposers']],
    [
      'check --ballots 2,1 --proposers 3',
      ['--ballots', '[2,1]', 'expected one number for each of the 3 proposers'],
    ],
    ['check --ballots 1,0', ['--ballots', '0', 'expected at least 1']],
    ['check lamport-paxos --acceptors 0', ['--acceptors', '0', 'expected', /1/]],
    ['check lamport-paxos --ballots abc', ['--ballots', '"abc"', 'expected', 'number']],
    ['check lamport-paxos --ballots 1,2', ['--ballots', '[1,2]', 'expected', 'number']],
    ['check voting --values 2.5', ['--values', '2.5', 'expected']],
    ['check --learning foo', ['--learning', '"foo"', 'expected', 'all', 'distinguished']],
    ['check --learning 5', ['--learning', '"5"', 'expected', 'all', 'distinguished']],
    ['check --learning distinguished', ['--learners', 'expected at least 1 learner,']],
    ['check --learners 2 --distinguished 2', ['--distinguished', '2', 'requires --learning distinguished']],
    [
      'check --learning distinguished --learners 1 --distinguished 2',
      ['--learners', '1', 'expected at least 2 learners'],
    ],
    ['check --max-states 0', ['--max-states', '0', 'expected', 'greater than 0']],
    ['check --max-states 1.5', ['--max-states', '1.5', 'expected a whole number']],
    ['check --max-states many', ['--max-states', '"many"', 'expected a whole number of states']],
    ['check --time-limit 0', ['--time-limit', '0', 'expected', 'greater than 0']],
    ['check --time-limit -3', ['--time-limit', '-3', 'expected', 'greater than 0']],
    ['check --time-limit soon', ['--time-limit', '"soon"', 'expected a time such as 90s']],
    ['check --memory lots', ['--memory', '"lots"', 'expected a size']],
    ['check --memory 500', ['--memory', '"500"', 'expected a size']],
    ['check --memory 0MiB', ['--memory', '"0MiB"', 'expected a size']],
    ['check --symmetry yes', ['--symmetry', '"yes"', 'expected', 'on', 'off']],
    ['check --workers 0', ['--workers', '0', 'expected at least 1 thread']],
    ['check --workers all', ['--workers', '"all"', 'expected a whole number of threads']],
    [
      'check --workers 2 --checkpoint no-such-file',
      ['--workers', '2', 'cannot be combined with --checkpoint'],
    ],
    [
      'check --workers 2 --random-walks',
      ['--workers', '2', 'cannot be combined with --random-walks', '--shard'],
    ],
    ['check --derive-receive-only yes', ['--derive-receive-only', '"yes"', 'expected', 'on', 'off']],
    ['check --quorums no-such-file.json', ['no-such-file.json', 'ENOENT', 'expected a JSON file']],
    ['check --quorums /', ['/', 'EISDIR', 'expected a JSON file']],
    ['check --quorums=', ['--quorums', '""', 'expected a value']],
    ['check --config no-such-file.json', ['no-such-file.json', 'ENOENT', 'expected a JSON file']],
    ['replay no-such-file.json', ['no-such-file.json', 'ENOENT', 'expected a JSON file']],
    [
      'check --mutant ballot-reused --ballots 1,1,1',
      ['--ballots', '[1,1,1]', 'expected one number for each of the 2'],
    ],
    [
      'check --mutant accepting-is-no-promise --proposers 3',
      ['--ballots (set by the mutant accepting-is-no-promise)', '[1,2]', '3 proposers'],
    ],
  ])('refuses %s', async (line, words) => {
    await refused(line.split(' '), words);
  });

  test('prints the help to standard error if there are no arguments', async () => {
    const ended = await synod();
    expect(ended).toMatchObject({ status: 2, stdout: '' });
    expect(ended.stderr).toMatch(/^Usage: synod /);
  });

  test.each([
    [['check', '--acceptors', 'abc'], 'synod: --acceptors: "abc": expected a whole number of acceptors\n'],
    [['chekc'], "synod: unknown command 'chekc' (Did you mean check?)\n"],
    [
      ['replay', 'no-such-file.json'],
      'synod: cannot read no-such-file.json: ENOENT (expected a JSON file)\n',
    ],
  ])('%j exits with 2 in a separate process', async (args, stderr) => {
    expect(await spawnSynod(args)).toEqual({ status: 2, stdout: '', stderr });
  });
});

describe('writing the --diagram file', () => {
  /** A configuration that runs for hours: a refusal comes before the run, or the test does not end. */
  const endless = ['check', '--acceptors', '5', '--proposers', '3', '--ballots', '3', '--crashes', '3'];

  test('refuses an invalid path before the search starts', async () => {
    const folder = temporaryFolder();
    const missing = join(folder, 'missing/story.mmd');
    await refused(
      [...endless, '--diagram', missing],
      [missing, 'ENOENT', 'expected a writable file in an existing folder'],
    );
    await refused([...endless, '--diagram', folder], [folder, 'EISDIR', 'expected a writable file']);
    await refused([...endless, '--diagram', ''], ['--diagram', '""', 'expected a value']);
    const file = join(folder, 'file');
    writeFileSync(file, 'as it was');
    await refused(
      [...endless, '--diagram', join(file, 'story.mmd')],
      ['ENOTDIR', 'expected a writable file'],
    );
    expect(readdirSync(folder)).toEqual(['file']);
  });

  test('prints the report and leaves no partial file if the write fails after the search', async () => {
    const folder = temporaryFolder();
    // This file name is within the length limit, but the name of its temporary file is not.
    const path = join(folder, 'n'.repeat(253));
    const ended = await synod('check', '--mutant', 'default-value', '--diagram', path, '--json');
    expect(ended.status).toBe(2);
    expect(reportIn(ended)).toMatchObject({ verdict: 'violated' });
    // Windows reports a name that is too long as an invalid name.
    expect(ended.stderr).toMatch(new RegExp(`^synod: .*${isWindows ? 'ENOENT' : 'ENAMETOOLONG'}.*\n$`));
    expect(readdirSync(folder)).toEqual([]);
  });

  test('replaces an existing file completely', async () => {
    const folder = temporaryFolder();
    const path = join(folder, 'story.mmd');
    writeFileSync(path, 'x'.repeat(100_000));
    expect(await synod('check', '--mutant', 'default-value', '--diagram', path)).toMatchObject({
      status: 1,
      stderr: '',
    });
    expect(readFileSync(path, 'utf8')).toMatch(/^sequenceDiagram\n[^x]*$/);
    expect(readdirSync(folder)).toEqual(['story.mmd']);
  });
});

test('an internal error exits with 70, not with the status of a verdict or of bad input', async () => {
  const { checkOptions } = await import('../../src/cli/options.ts');
  const option = checkOptions.find(({ long }) => long === '--property');
  const parse = option?.parseArg;
  expect(option).toBeDefined();
  try {
    option?.argParser(() => {
      throw new TypeError('a mistake of ours');
    });
    const { status, stdout, stderr } = await synod('check', '--acceptors', '3', '--property', 'agreement');
    expect({ status, stdout }).toEqual({ status: 70, stdout: '' });
    expect(stderr).toMatch(
      /^synod: internal error: this is a bug in Synod, not a verdict; .*\nTypeError: a mistake of ours\n {4}at /,
    );
  } finally {
    if (parse) option?.argParser(parse as never);
  }
  expect(new InputError('x')).toBeInstanceOf(Error);
});
