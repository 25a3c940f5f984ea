const names = ['s1', 's2', 's3'];
const start = () => ({ role: 'follower', term: 0, vote: null, log: 0, commit: 0 });
const states = Object.fromEntries(names.map((name) => [name, start()]));
const network = [];

// Every step ends here: first the disk, then the trace, then the network.
function finishStep(event, actor, sent, message) {
  // A real server writes its term, vote and log to disk at this point.
  console.log(JSON.stringify({ event, actor, message, state: states[actor], sent }));
  network.push(...sent);
}

function campaign(from) {
  const term = states[from].term + 1;
  Object.assign(states[from], { role: 'candidate', term, vote: from });
  const request = { type: 'request-vote', from, term, lastIndex: 0, lastTerm: 0 };
  const sent = names.filter((to) => to !== from).map((to) => ({ ...request, to }));
  finishStep('stepped', from, sent);
}

function receive(message) {
  const { type, from, to, term } = message;
  const state = states[to];
  const sent = [];
  if (term > state.term) Object.assign(state, { role: 'follower', term, vote: null });
  if (type === 'request-vote') {
    const granted = term === state.term && (state.vote ?? from) === from;
    if (granted) state.vote = from;
    sent.push({ type: 'vote', from: to, to: from, term: state.term, granted });
  } else if (message.granted && term === state.term) state.role = 'leader';
  finishStep('received', to, sent, message);
}

console.log(JSON.stringify({ format: 'synod-trace/1', system: 'raft', servers: names }));
campaign('s1');
campaign('s3');
for (const message of network) receive(message);
