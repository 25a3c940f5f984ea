----------------------------- MODULE Scheduler -----------------------------
(* The record form of scheduler.ts, with the same variables and invariant. *)
EXTENDS Naturals, Sequences
CONSTANTS Jobs, Workers, None
VARIABLES jobs, workers

Idle == [phase |-> "idle", task |-> None]

Init ==
    /\ jobs = [j \in Jobs |-> [status |-> "queued", token |-> 0, lease |-> None, results |-> <<>>]]
    /\ workers = [w \in Workers |-> Idle]

Claim(w, j) ==
    /\ workers[w].phase = "idle" /\ jobs[j].status = "queued"
    /\ jobs' = [jobs EXCEPT ![j].status = "leased", ![j].token = @ + 1, ![j].lease = w]
    /\ workers' = [workers EXCEPT ![w] = [phase |-> "working", task |-> [job |-> j, token |-> jobs[j].token + 1]]]

Work(w) ==
    /\ workers[w].phase = "working"
    /\ workers' = [workers EXCEPT ![w].phase = "reporting"]
    /\ UNCHANGED jobs

Report(w) ==
    /\ workers[w].phase = "reporting"
    /\ LET j == workers[w].task.job IN
         IF jobs[j].status = "leased" /\ jobs[j].token = workers[w].task.token
         THEN jobs' = [jobs EXCEPT ![j].status = "done", ![j].lease = None, ![j].results = Append(@, w)]
         ELSE UNCHANGED jobs
    /\ workers' = [workers EXCEPT ![w] = Idle]

Expire(j) ==
    /\ jobs[j].status = "leased" /\ jobs[j].token < 2
    /\ jobs' = [jobs EXCEPT ![j].status = "queued", ![j].lease = None]
    /\ UNCHANGED workers

Next ==
    \/ \E w \in Workers : Work(w) \/ Report(w) \/ \E j \in Jobs : Claim(w, j)
    \/ \E j \in Jobs : Expire(j)

Invariant == \A j \in Jobs : Len(jobs[j].results) <= 1
=============================================================================
