/** Loaded before the example server. Prints each message that it sends, and the size of its file at each sync. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';

const { fsyncSync } = fs;
fs.fsyncSync = (file) => {
  fsyncSync(file);
  const stats = fs.fstatSync(file);
  if (stats.isFile()) console.log(`synced ${stats.size}`);
};
syncBuiltinESMExports();

const { write } = Socket.prototype;
Socket.prototype.write = function (text, ...rest) {
  if (this !== process.stdout && this !== process.stderr) console.log(`sent ${text.trimEnd()}`);
  return write.call(this, text, ...rest);
};
