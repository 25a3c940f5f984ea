# Runs random walks as an Indexed Job of Kubernetes, with one shard for each pod. The pods get Synod's command-line
# program from a ConfigMap. To pack the program and start the job, run these commands in Synod's folder. In a project,
# that folder is node_modules/synod. In a clone, first run `npm ci && npm run build`.
#
#   tar -czf synod.tgz package.json dist/cli
#   kubectl create configmap synod-package --from-file=synod.tgz
#   kubectl apply -f docs/examples/random-walks-job.yaml
#   kubectl wait --for=condition=complete --timeout=2h job/synod-walks
#
# Each pod prints its report as one line of its log. Merge the reports of the pods that succeeded:
#
#   for pod in $(kubectl get pods -l job-name=synod-walks --field-selector=status.phase=Succeeded -o name); do
#     kubectl logs "$pod" | grep '^{"format":"synod-simulation/1"'
#   done | synod merge -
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
          image: node:26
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
