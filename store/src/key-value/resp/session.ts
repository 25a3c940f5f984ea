/**
 * The protocol state of one client, and the Redis commands that concern the connection or the server, such as
 * AUTH, HELLO and MULTI. The commands on keys are in commands.ts.
 */

import { createHash, timingSafeEqual } from 'node:crypto';
import type { StoreCommand } from '../machine/commands.ts';
import { parseInt64 } from '../machine/int64.ts';
import { createWatcherName } from '../node/watch-sweeper.ts';
import { createCommandInfo } from './command-info.ts';
import { encodeReply, type KeyCommand, keyCommands, matchesArity } from './commands.ts';
import { Refused, syntaxError, truncateWord, unknownSubcommand, wrongArity } from './errors.ts';
import { formatInfo, type InfoSection } from './info.ts';
import {
  ENCODED_OK,
  encodeArray,
  encodeBulkString,
  encodeError,
  encodeInteger,
  encodeMap,
  encodeNull,
  encodeNullArray,
  encodeSimpleString,
  encodeUtf8Text,
  type RespVersion,
} from './reply.ts';
import { createUnwatchRequest, getStoreCommands, type ParsedRequest, type Translation } from './request.ts';
import { ScriptCache, type ScriptContext } from './scripts.ts';
import { Transaction } from './transaction.ts';
import { Watches } from './watches.ts';
import { validateKey } from './words.ts';

/** The settings of the server, and the information about the node, that all sessions share. */
export interface SessionOptions {
  /** The name of this node. */
  readonly node: string;
  /** If set, a client must authenticate with this password before it can use other commands. */
  readonly password?: string | undefined;
  /** The version of Synod, which HELLO reports. */
  readonly version: string;
  /** Returns all sections of INFO. */
  readonly info: () => readonly InfoSection[];
  readonly remainingLease: ScriptContext['remainingLease'];
}

/**
 * Turns one client's requests into `ParsedRequest`s, each a finished reply or the store commands to execute.
 * It tracks the state that this depends on: authentication, the version of the Redis protocol (RESP), the
 * open transaction and the watched keys. A session does no I/O; its `Connection` executes the requests.
 */
export class Session {
  protocol: RespVersion = 2;
  private readonly server: SessionOptions;
  private readonly id: number;
  private isAuthenticated: boolean;
  /** The name that the client has given itself, or the empty string. */
  private clientName = '';
  /** The transaction that MULTI has opened, or null outside a transaction. */
  private transaction: Transaction | null = null;
  private watches: Watches | null = null;
  readonly scripts: ScriptCache;

  constructor(server: SessionOptions, id: number, scripts = new ScriptCache()) {
    this.server = server;
    this.id = id;
    this.scripts = scripts;
    this.isAuthenticated = server.password === undefined;
  }

  /** Whether the server has no password. */
  get hasNoPassword(): boolean {
    return this.server.password === undefined;
  }

  /** The memory that the client makes the session hold. */
  get heldBytes(): number {
    return (this.transaction?.heldBytes ?? 0) + (this.watches?.heldBytes ?? 0) + this.clientName.length;
  }

  /** The name under which the store records the client's watches, or undefined if there are none. */
  get watcher(): string | undefined {
    return this.watches?.client;
  }

  /**
   * Parses a request. If a transaction is open, queues the request instead, unless the command is one such as
   * EXEC that runs immediately. An exception, unlike a returned error reply, aborts the open transaction.
   *
   * @throws Refused with the error to send to the client
   */
  parse(words: readonly string[]): ParsedRequest {
    try {
      const [commandWord = '', ...args] = words;
      const { runsImmediately, parse } = this.resolveCommand(commandWord, args);
      if (!this.transaction || runsImmediately) return parse();
      this.transaction.add(words, parse);
      return { reply: encodeSimpleString('QUEUED') };
    } catch (error) {
      this.transaction?.abort();
      throw error;
    }
  }

  /**
   * Looks up a command, and checks authentication and the number of arguments. Returns a function that
   * completes the parsing, which a transaction calls only at EXEC, and whether that function must be called
   * at once even inside a transaction.
   */
  private resolveCommand(commandWord: string, args: readonly string[]) {
    const name = commandWord.toLowerCase();
    const connectionCommand = Object.hasOwn(connectionCommands, name) ? connectionCommands[name] : undefined;
    if (!this.isAuthenticated && !connectionCommand?.allowedBeforeAuth)
      throw new Refused('NOAUTH Authentication required.');

    const keyCommand = Object.hasOwn(keyCommands, name) ? keyCommands[name] : undefined;
    const definition = connectionCommand ?? keyCommand;
    if (!definition)
      throw new Refused(
        `ERR unknown command '${truncateWord(commandWord)}': not supported; COMMAND lists the supported ones`,
      );
    if (!matchesArity(definition.arity, args.length + 1)) {
      if (name === 'exec') return { runsImmediately: true, parse: () => this.abortMalformedExec() };
      throw wrongArity(name);
    }

    connectionCommand?.validate?.(args);
    if (connectionCommand)
      return {
        runsImmediately: connectionCommand.runsImmediately,
        parse: () => connectionCommand.run(this, args),
      };
    return { parse: this.parseKeyCommand(keyCommand!, args) };
  }

  /**
   * Parses a command on keys, and returns a function that yields the request. Inside a transaction, the error
   * for an invalid argument is deferred until that function is called. As in Redis, only this command then
   * fails at EXEC, and the other commands are executed.
   */
  private parseKeyCommand({ parse }: KeyCommand, args: readonly string[]): () => ParsedRequest {
    try {
      const translation = parse(args);
      return () => this.createStoreRequest(translation);
    } catch (error) {
      if (!(error instanceof Refused) || !this.transaction) throw error;
      return () => {
        throw error;
      };
    }
  }

  /**
   * Creates the request for a store command. Its reply uses the current RESP version, even if a later HELLO
   * changes the version before the reply is sent.
   */
  private createStoreRequest({ command, encode }: Translation): ParsedRequest {
    const { protocol } = this;
    return { command, encode: encode ?? ((reply) => encodeReply(reply, command, protocol)) };
  }

  /** Handles WATCH. */
  watch(keys: readonly string[]): ParsedRequest {
    if (this.transaction) return { reply: encodeError('ERR WATCH inside MULTI is not allowed') };
    for (const key of keys) validateKey(key);
    this.watches ??= new Watches(createWatcherName(this.server.node));
    const { watches } = this;
    // There is no command if all keys are already watched.
    const command = watches.add(keys);
    if (!command) return { reply: ENCODED_OK };
    const onFailure = (): undefined => {
      watches.hasFailed = true;
    };
    return { command, encode: () => ENCODED_OK, onFailure };
  }

  /**
   * Forgets all watches, and returns the command that ends them in the store, or undefined if there are none.
   */
  unwatch(): StoreCommand | undefined {
    const command = this.watches?.end();
    this.watches = null;
    return command;
  }

  /** Creates a request that ends the watches, if there are any, and has the given reply in either case. */
  unwatchAndReply(reply: string): ParsedRequest {
    const command = this.unwatch();
    return command ? createUnwatchRequest(command, reply) : { reply };
  }

  /** Handles EVALSHA, and EVAL once its script is loaded. `args` are the words after the script. */
  evaluateScript(digest: string, args: readonly string[]): ParsedRequest {
    const translation = this.scripts.translateCall(digest, args, this.server);
    return this.createStoreRequest(translation);
  }

  /** Handles `SCRIPT LOAD`, `SCRIPT EXISTS` and `SCRIPT FLUSH`. */
  handleScript([subcommand = '', ...args]: readonly string[]): ParsedRequest {
    const name = subcommand.toLowerCase();
    const [text = ''] = args;
    if ((name === 'load' && args.length !== 1) || (name === 'exists' && args.length === 0))
      throw wrongArity(`script|${name}`);
    switch (name) {
      case 'load':
        return { reply: encodeBulkString(this.scripts.load(text)) };
      case 'exists':
        return { reply: encodeArray(args.map((digest) => encodeInteger(Number(this.scripts.has(digest))))) };
      case 'flush':
        this.scripts.clear();
        return { reply: ENCODED_OK };
      default:
        throw unknownSubcommand('SCRIPT', subcommand);
    }
  }

  multi(): ParsedRequest {
    if (this.transaction) return { reply: encodeError('ERR MULTI calls can not be nested') };
    this.transaction = new Transaction();
    return { reply: ENCODED_OK };
  }

  /** Handles EXEC: ends the transaction, and returns its queued requests as one atomic request. */
  exec(): ParsedRequest {
    const transaction = this.endTransaction('EXEC');
    if (transaction.isAborted)
      return this.unwatchAndReply(encodeError('EXECABORT Transaction discarded because of previous errors.'));
    const abortedReply = encodeNullArray(this.protocol);
    // After a failed WATCH, the store could miss a change of a key, so the transaction must not run.
    if (this.watches?.hasFailed) return this.unwatchAndReply(abortedReply);

    // Detach the watches first. Otherwise an UNWATCH inside the transaction would end them before they are
    // checked.
    const { watches } = this;
    this.watches = null;
    try {
      const parts = transaction.parseQueued();
      if (!watches) return { transaction: parts };
      return {
        transaction: parts,
        // The store runs the guard first, and skips this many commands if a watched key has changed.
        guard: watches.end(parts.flatMap(getStoreCommands).length),
        abortedReply,
      };
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      // The whole transaction is refused, but its watches still have to end.
      this.watches = watches;
      return this.unwatchAndReply(encodeError(error.message));
    }
  }

  /**
   * Handles an EXEC that has arguments. As in Redis, it fails, but still ends the transaction and the
   * watches.
   */
  private abortMalformedExec(): ParsedRequest {
    this.transaction = null;
    return this.unwatchAndReply(
      encodeError("EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command"),
    );
  }

  discard(): ParsedRequest {
    this.endTransaction('DISCARD');
    return this.unwatchAndReply(ENCODED_OK);
  }

  /** Closes the open transaction and returns it. Throws `Refused` if no transaction is open. */
  private endTransaction(commandName: string): Transaction {
    const { transaction } = this;
    if (!transaction) throw new Refused(`ERR ${commandName} without MULTI`);
    this.transaction = null;
    return transaction;
  }

  /**
   * Authenticates the client. The only user is 'default'.
   *
   * @throws Refused if the user or the password is wrong
   */
  authenticate(user: string, password: string): void {
    const { password: expected } = this.server;
    // As in Redis, a server without a password accepts any password for the user 'default'. (AUTH without a
    // user name is refused before it gets here.)
    if (expected === undefined && user === 'default') return;

    // Compare digests, because `timingSafeEqual` needs inputs of equal length. The client's password has one
    // character per byte, so the expected password is converted to its UTF-8 bytes first.
    const sha256 = (bytes: string) => createHash('sha256').update(bytes, 'latin1').digest();
    const isCorrect =
      expected !== undefined &&
      timingSafeEqual(sha256(password), sha256(Buffer.from(expected).toString('latin1')));
    if (!isCorrect || user !== 'default')
      throw new Refused('WRONGPASS invalid username-password pair or user is disabled.');
    this.isAuthenticated = true;
  }

  /**
   * Handles `HELLO [version [AUTH user password] [SETNAME name]]`, and replies with a description of the
   * server.
   */
  hello(args: readonly string[]): ParsedRequest {
    const [version, ...options] = args;
    if (version !== undefined && parseInt64(version) === null)
      throw new Refused('ERR Protocol version is not an integer or out of range');
    if (version !== undefined && version !== '2' && version !== '3')
      throw new Refused('NOPROTO unsupported protocol version');

    let name = this.clientName;
    while (options.length > 0) {
      const option = options.shift()?.toUpperCase() ?? '';
      if (option === 'AUTH' && options.length >= 2)
        this.authenticate(options.shift() as string, options.shift() as string);
      else if (option === 'SETNAME' && options.length >= 1)
        name = validateClientName(options.shift() as string);
      // The error does not quote the unknown option, which may be the second half of a password with a space.
      else throw new Refused('ERR Syntax error in HELLO option');
    }
    if (!this.isAuthenticated)
      throw new Refused(
        'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time',
      );

    this.clientName = name;
    if (version !== undefined) this.protocol = version === '3' ? 3 : 2;
    const entries = [
      ['server', encodeBulkString('synod')],
      ['version', encodeBulkString(this.server.version)],
      ['proto', encodeInteger(this.protocol)],
      ['id', encodeInteger(this.id)],
      ['mode', encodeBulkString('standalone')],
      ['role', encodeBulkString('master')],
      ['modules', encodeArray([])],
    ] as const;
    return { reply: encodeMap(this.protocol, entries) };
  }

  /** Handles the subcommands of CLIENT. */
  handleClient([subcommand = '', ...args]: readonly string[]): ParsedRequest {
    switch (subcommand.toLowerCase()) {
      // SETINFO feeds per-client statistics, which this server does not keep, so it is accepted and ignored.
      case 'setinfo':
        if (args.length !== 2) throw wrongArity('client|setinfo');
        return { reply: ENCODED_OK };
      case 'setname':
        if (args.length !== 1) throw wrongArity('client|setname');
        this.clientName = validateClientName(args[0]!);
        return { reply: ENCODED_OK };
      case 'getname':
        return {
          reply: this.clientName === '' ? encodeNull(this.protocol) : encodeBulkString(this.clientName),
        };
      case 'id':
        return { reply: encodeInteger(this.id) };
      default:
        throw unknownSubcommand('CLIENT', subcommand);
    }
  }

  /** Handles INFO. It replies with the named sections, or with all sections if none is named. */
  info(names: readonly string[]): ParsedRequest {
    return { reply: encodeUtf8Text(formatInfo(this.server.info(), names)) };
  }
}

/**
 * Returns the name if it consists of printable ASCII characters other than the space, and throws `Refused` if
 * not.
 */
function validateClientName(name: string): string {
  if (/[^!-~]/.test(name))
    throw new Refused('ERR Client names cannot contain spaces, newlines or special characters.');
  return name;
}

/** A Redis command that the session handles itself. */
interface ConnectionCommand {
  /**
   * The number of words in a request, including the command's name. A negative arity -n means at least n
   * words.
   */
  readonly arity: number;
  /** Set if the command is allowed before the client has authenticated. */
  readonly allowedBeforeAuth?: true;
  /** Set if the command runs at once inside a transaction, instead of being queued. */
  readonly runsImmediately?: true;
  /**
   * Checks the arguments before the command is queued. Throwing `Refused` here aborts an open transaction.
   */
  readonly validate?: (args: readonly string[]) => void;
  readonly run: (session: Session, args: readonly string[]) => ParsedRequest;
}

/** The commands about the connection or the server, indexed by their lowercase names. */
const connectionCommands: Readonly<Record<string, ConnectionCommand>> = {
  ping: {
    arity: -1,
    run: (_session, [message, ...extraArgs]) => {
      if (extraArgs.length > 0) throw wrongArity('ping');
      return { reply: message === undefined ? encodeSimpleString('PONG') : encodeBulkString(message) };
    },
  },
  echo: { arity: 2, run: (_session, [message = '']) => ({ reply: encodeBulkString(message) }) },
  auth: {
    arity: -2,
    allowedBeforeAuth: true,
    run: (session, args) => {
      if (args.length > 2) throw syntaxError();
      if (args.length === 1 && session.hasNoPassword)
        throw new Refused(
          'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
        );
      const [user, password] = args.length === 2 ? args : ['default', args[0]];
      session.authenticate(user as string, password as string);
      return { reply: ENCODED_OK };
    },
  },
  hello: { arity: -1, allowedBeforeAuth: true, run: (session, args) => session.hello(args) },
  client: { arity: -2, run: (session, args) => session.handleClient(args) },
  info: { arity: -1, run: (session, names) => session.info(names) },
  command: {
    arity: -1,
    run: (session, args) => ({ reply: describeCommands(session.protocol, args) }),
  },
  select: {
    arity: 2,
    // Refuse another database when the command is queued. If SELECT failed only at EXEC, the later writes of
    // the transaction would go to database 0.
    validate: ([database]) => {
      if (database !== '0') throw new Refused('ERR DB index is out of range: there is one, 0');
    },
    run: () => ({ reply: ENCODED_OK }),
  },
  watch: { arity: -2, runsImmediately: true, run: (session, keys) => session.watch(keys) },
  unwatch: { arity: 1, run: (session) => session.unwatchAndReply(ENCODED_OK) },
  eval: {
    arity: -3,
    run: (session, [text = '', ...args]) => session.evaluateScript(session.scripts.load(text), args),
  },
  evalsha: { arity: -3, run: (session, [digest = '', ...args]) => session.evaluateScript(digest, args) },
  script: { arity: -2, run: (session, args) => session.handleScript(args) },
  multi: { arity: 1, runsImmediately: true, run: (session) => session.multi() },
  exec: { arity: 1, runsImmediately: true, run: (session) => session.exec() },
  discard: { arity: 1, runsImmediately: true, run: (session) => session.discard() },
  quit: {
    arity: -1,
    allowedBeforeAuth: true,
    runsImmediately: true,
    run: () => ({ reply: ENCODED_OK, quits: true }),
  },
};

const describeCommands = createCommandInfo({ ...keyCommands, ...connectionCommands });
