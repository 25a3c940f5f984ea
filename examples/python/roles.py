"""Plays whichever role the first call names: synod check paxos --roles "python3 examples/python/roles.py"

The same command checks the roles of the log, with multi-paxos in place of paxos."""

import itertools
import json
import runpy
import sys

hello = sys.stdin.readline()
sys.stdin = itertools.chain([hello], sys.stdin)  # The role answers that call too.
runpy.run_module(json.loads(hello)["role"].replace("-", "_"), run_name="__main__")
