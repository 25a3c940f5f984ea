// The second part of `npm run lint`: fails if a file turns off the type checker. Biome has no rule for that directive.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

function listTypeScriptFiles(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : listTypeScriptFiles(path);
    return entry.isFile() && path.endsWith('.ts') ? [path] : [];
  });
}

for (const file of listTypeScriptFiles('.')) {
  if (!/^\/\/+ *@ts-nocheck/m.test(readFileSync(file, 'utf8'))) continue;
  console.error(`${file}: @ts-nocheck: expected a file whose types are checked`);
  process.exitCode = 1;
}
