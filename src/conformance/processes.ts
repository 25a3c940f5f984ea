/** Lets the command end the processes of all programs if it cannot wait for them. */
export { killAllPrograms } from './programs/child.ts';
