// npm runs this script when Synod is installed from a git URL. The package is then built here, as for
// `npm pack`, but without the website. npm also runs the script after every installation in a checkout,
// which needs no build.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

// A build without this file has failed, or is too old to notice that its sources have changed.
const isBuilt = existsSync('dist/sources.sha256');
const isNeeded = process.env.npm_command !== 'ci' && !isBuilt && existsSync('node_modules/rolldown');
if (isNeeded) process.exitCode = spawnSync('npm run -s build', { shell: true, stdio: 'inherit' }).status ?? 1;
