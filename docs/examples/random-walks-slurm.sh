#!/bin/sh
# Runs random walks as a Slurm job array, with one shard for each task. The array must start at 0, because shards are
# numbered from 0. Exit statuses 1 and 3 are verdicts, so only other statuses fail a task. With --wait, sbatch returns
# only when all tasks have ended, so the reports are complete when they are merged.
sbatch --wait --array=0-15 --time=01:10:00 --output=walks-%a.json --error=walks-%a.err --wrap '
  synod check paxos --acceptors 5 --learners 2 --ballots 3 --crashes 2 --random-walks --seed 7 --walks 1000000 \
    --shard "$SLURM_ARRAY_TASK_ID/16" --time-limit 3600 --json
  case $? in 1 | 3) ;; *) exit 1 ;; esac'

synod merge walks-*.json
