/** Keeps several named files in the one file of a service's host. See docs/your-own-service.md. */
import type { ServiceDisk } from 'synod';

type Write = [name: string, action: 'append' | 'replace', text: string];

/** Returns a function that gives the file of a name. A `sync` of any file makes all files durable. */
export function openFiles(disk: ServiceDisk): (name: string) => ServiceDisk {
  const texts = new Map<string, string>();
  const read = (name: string) => texts.get(name) ?? '';
  const apply = ([name, action, text]: Write) =>
    texts.set(name, action === 'append' ? read(name) + text : text);
  const write = (...line: Write) => {
    apply(line);
    disk.append(`${JSON.stringify(line)}\n`);
  };

  const lines = disk.read().split('\n');
  // A crash may have torn the last line, and the next write must not continue that line.
  if (lines.pop()) disk.replace(lines.map((line) => `${line}\n`).join(''));
  for (const line of lines) apply(JSON.parse(line));

  return (name) => ({
    read: () => read(name),
    append: (text) => write(name, 'append', text),
    replace: (text) => write(name, 'replace', text),
    sync: disk.sync,
  });
}
