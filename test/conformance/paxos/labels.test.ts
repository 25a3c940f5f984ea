import { expect, test } from 'vitest';
import { logTopologyOf } from '../../../spec/multi-paxos/model/configuration.ts';
import { decodeCommand } from '../../../spec/multi-paxos/state-machine.ts';
import { createLogLabelSets, relabel } from '../../../src/conformance/paxos/setup/labels.ts';

test('each set of labels for a log with replicas renames a client, also inside its commands', () => {
  const topology = logTopologyOf({ replicas: 1, slots: 2, clients: 'w,w' });
  const [value = ''] = topology.commands;
  const command = decodeCommand(value);
  expect(command).not.toBeNull();

  const labelSets = createLogLabelSets(topology, false);
  expect(labelSets).toHaveLength(4);
  for (const labels of labelSets) {
    const client = relabel(command?.client, labels);
    expect(client).not.toBe(command?.client);
    expect(decodeCommand(relabel(value, labels))).toEqual({ ...command, client });
  }
});
