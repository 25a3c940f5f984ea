import type { StoreCommand } from '../machine/commands.ts';
import { estimateStringBytes } from '../machine/sizes.ts';

/**
 * The keys that a connection watches, from its first WATCH to the next EXEC, DISCARD or UNWATCH.
 *
 * The store records who watches a key, and erases that record when the key changes. A second `watch` command
 * for the key would restore the record and hide the change, so each key is sent to the store only once.
 */
export class Watches {
  /**
   * The name under which the store records these watches. Each set of watches gets a new name, so that a
   * delayed command cannot affect a later transaction.
   */
  readonly client: string;
  private readonly keys = new Set<string>();
  /** The memory of the keys. */
  heldBytes = 0;
  /**
   * Whether a WATCH has failed, so that EXEC must not execute the transaction. A failed `watch` command may
   * never take effect, or only after a key has changed, so the store could miss that change.
   */
  hasFailed = false;

  constructor(client: string) {
    this.client = client;
  }

  /**
   * Adds keys, and returns the command that watches the new keys, or undefined if all are already watched.
   */
  add(keys: readonly string[]): StoreCommand | undefined {
    const newKeys = [...new Set(keys)].filter((key) => !this.keys.has(key));
    for (const key of newKeys) this.keys.add(key);
    this.heldBytes += estimateStringBytes(newKeys);
    return newKeys.length === 0 ? undefined : { op: 'watch', client: this.client, keys: newKeys };
  }

  /**
   * Returns the command that ends the watches. If a key has changed, the store skips the next `guards`
   * commands.
   */
  end(guards = 0): StoreCommand {
    return { op: 'unwatch', client: this.client, keys: [...this.keys], guards };
  }
}
