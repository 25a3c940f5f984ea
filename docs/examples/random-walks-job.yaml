# Random walks as an Indexed Job of Kubernetes: each of the pods walks one shard and prints one report. docs/long-runs.md says
# how the reports are collected and merged.
apiVersion: batch/v1
kind: Job
metadata:
  name: synod-walks
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimit: 4
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: walks
          image: node:24
          env:
            # The number of completions.
            - name: SHARDS
              value: "8"
            # Walks of all shards together.
            - name: WALKS
              value: "1000000"
            # A limit at which a shard ends its walks and reports those that it has done.
            - name: SECONDS_AT_MOST
              value: "3600"
          command:
            - sh
            - -c
            - |
              tar -xzf /package/synod.tgz -C /tmp || exit 1
              node /tmp/dist/cli/main.js check paxos \
                --acceptors 5 --learners 2 --ballots 3 --crashes 2 --random-walks --seed 7 --walks "$WALKS" \
                --shard "$JOB_COMPLETION_INDEX/$SHARDS" --time-limit "$SECONDS_AT_MOST" --json
              # 1 (violated) and 3 (incomplete) are results; all else is to be tried again.
              case $? in 1 | 3) ;; *) exit 1 ;; esac
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
          volumeMounts:
            - name: package
              mountPath: /package
              readOnly: true
      volumes:
        - name: package
          configMap:
            name: synod-package
