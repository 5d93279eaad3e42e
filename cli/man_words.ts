import { workerRuntimes } from "../cluster/model/mod.ts";
import type { ManualText } from "./man.ts";

export const manualText: Omit<ManualText, "version"> = {
  name: "sauropod",
  summary: "a highly available Kubernetes-compatible cluster on this machine",
  description: [
    "Sauropod runs a whole Kubernetes-compatible cluster as processes of this machine: a replicated store, apiservers, schedulers, controller managers and workers with isolated containers. kubectl, helm and other clients work against it.",
    '"sauropod up" creates a cluster and makes it kubectl\'s current context, and "sauropod down" removes both. --name selects a cluster, so any number of clusters run side by side.',
    '"sauropod examples" writes the files that this page names under examples/, and says where the pages under docs/ are.',
  ],
  exitCodes: [
    ["0", "Success."],
    ["1", "Something failed."],
    ["2", "The command line is wrong."],
    ["3", "There is no such cluster, or it was not ready in time."],
    [
      "4",
      "A check failed: an experiment is red or inconclusive, a survey found an error, bench failed or found no room, or explore found a bug.",
    ],
  ],
  environment: [
    ["SAUROPOD_HOME", "The directory in which clusters and images are kept; by default ~/.sauropod."],
    ["SAUROPOD_RUNTIME", `The runtime that "up --runtime auto" uses: one of ${workerRuntimes.join(", ")}.`],
    ["KUBECONFIG", "The file that gets the cluster's context."],
  ],
  files: [
    ["~/.sauropod/NAME", "A cluster's settings, certificates, data and logs."],
    ["~/.sauropod/.images", "The container images that all clusters share."],
  ],
};
