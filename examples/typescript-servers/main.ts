/** Runs a wrapper as a program, for `synod check` and `synod replay`: main.ts multi-paxos|raft [MISTAKE] */
import { createInterface } from 'node:readline';

const [system, mistake] = process.argv.slice(2);
const { createServer } = await import(`./${system}-wrapper.ts`);
const respond = createServer(mistake);
for await (const line of createInterface({ input: process.stdin })) {
  const call = JSON.parse(line);
  console.log(JSON.stringify({ id: call.id, ...(await respond(call)) }));
}
