/** The doubts about a run of an experiment. */
import { type DoubtRows, harmless } from "./row.ts";

export const ofRuns = {
  // The start of a run.
  "dump-lacks-pods": { meaning: "The dump may lack pods, which would have taken room." },
  "start-differs-from-dump": { meaning: "Pods of the dump had gone, appeared or got a node before the first step." },
  "not-ready-at-start": { meaning: "A bare pod or a custom resource was not ready when the steps began." },
  "timers-too-short": {
    meaning: "A timer is so short that a failover harms what is healthy.",
    harmless: harmless.chosen,
  },
  "strict-volume": {
    meaning: "An earlier release mounted a crash-test volume as strict.",
    harmless: harmless.cautious,
  },

  // Steps.
  "fault-has-no-effect": { meaning: "A fault cannot affect some of its targets in this kind of cluster." },
  "fault-missed": { meaning: "A step hit no pod that the traffic depends on, and nothing else tested those pods." },
  "fault-hit-components": { meaning: "A fault hit only the cluster's own components.", harmless: harmless.chosen },
  "fault-not-crossed": { meaning: "Modelled requests came from outside, and did not cross a fault of the network." },
  "fault-interrupted": { meaning: "A fault could not follow its targets, or stopped working for a while." },
  "fault-ended-outside": { meaning: "Another command ended a fault, or one from before the run expired." },
  "fault-from-outside": { meaning: "Another command or experiment injected a fault." },
  "certificates-not-simulated": { meaning: "A clock left the validity of the certificates in virtual time." },
  "volume-followed-pod": { meaning: "A ReadWriteOnce volume of the class `standard` was used on two nodes at once." },
  "step-left-out": { meaning: "The objects of an `apply` step were left out, so that it changed nothing." },
  "job-simulated": { meaning: "A Job's pods were simulated, so its command did not run.", harmless: harmless.chosen },
  "run-cut-short": { meaning: "A run stopped before the end of its steps." },

  // Requests.
  "proxy-retries": { meaning: "A userspace proxy had time to try another endpoint. Use a `timeout` of 2s or less." },
  "nodes-cut-off": { meaning: "A partition kept nodes from every endpoint for longer than a limit allows." },
  "one-client-address": { meaning: "A Service has session affinity, and all requests came from one address." },
  "traffic-policy-untested": { meaning: "The requests bypassed a Service's traffic policy or topology. Use `via`." },
  "routes-not-stale": { meaning: "The node of `from` was cut off, but routed by fresh endpoints, unlike kube-proxy." },
  "generator-late": {
    meaning: "The load generator stalled for under 2 s.",
    harmless: "A busy machine allows no finer measurement.",
  },
  "requests-sampled": { meaning: "The figures of traffic with `window` are from a sample of its requests." },
  "generator-stalled": { meaning: "The load generator stalled for long enough to hide an outage beyond a limit." },

  // Client pods.
  "client-absent": { meaning: "A client began after the last fault, or ended before it." },
  "client-began-late": { meaning: "A client began after the first step.", harmless: harmless.chosen },
  "client-silent": { meaning: "A client hung when the run ended, for longer than a limit allows." },
  "client-output-unclear": { meaning: "A client printed lines outside the protocol.", harmless: harmless.unjudged },
  "data-not-at-risk": { meaning: "No fault hit a client or its database." },
  "database-inferred": { meaning: "The faults hit only pods to which a client did not connect. Set its `database`." },
  "unsynced-writes-kept": { meaning: "A volume lost power, but kept the writes that were not synced." },
  "early-read-back": { meaning: "A client read back while the database could still give up writes." },
  "read-back-unclear": { meaning: "A client read back too soon, or under other IDs.", harmless: harmless.cautious },
  "unexpected-writes": { meaning: "A client read back duplicates, or refused writes.", harmless: harmless.unjudged },
  "history-undecided": { meaning: "The checker could not decide whether a history is linearizable." },

  // The control plane.
  "outage-unexplained": { meaning: "Part of an outage has no cause in the faults.", harmless: harmless.cautious },
  "probe-left-down": { meaning: "A fault lasted until the end, and a probe was still down." },
  "recovery-unchecked": {
    meaning: "A fault lasted until the end, or added workloads have unready pods, and no recovery was checked.",
    harmless: harmless.chosen,
  },
  "early-election": { meaning: "The store noticed a loss of power by closed connections, and elected too soon." },
  "full-disk-unnoticed": { meaning: "A full disk may have had no effect, since the store's log is preallocated." },
  "full-disk-simulated": { meaning: "A simulated member has less room on a full disk.", harmless: harmless.cautious },
  "bystanders-unknown": { meaning: "Harm to the bystanders could not be read to the end." },
  "no-bystanders": {
    meaning: "No node takes pods, so no application ran beside the probes.",
    harmless: harmless.chosen,
  },
  "harm-without-quorum": { meaning: "Bystanders were harmed after a loss of the quorum.", harmless: harmless.chosen },
  "record-incomplete": { meaning: "Some logs or changes of role were not kept.", harmless: harmless.unjudged },
} as const satisfies DoubtRows;
