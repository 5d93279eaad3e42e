import { workerRuntimes } from "../cluster/model/mod.ts";
import type { ManualText } from "./man.ts";

export const manualText: Omit<ManualText, "version"> = {
  name: "sauropod",
  summary: "a highly available Kubernetes-compatible cluster on this machine",
  description: [
    "Sauropod runs a whole Kubernetes-compatible cluster as processes of this machine: a replicated store, apiservers, schedulers, controller managers and workers with isolated containers. kubectl, helm and other clients work against it.",
    '"sauropod up" makes a cluster and kubectl\'s current context; "sauropod down" takes both away. Every verb takes --name: any number of clusters run side by side.',
    '"sauropod examples" writes the files that this page names under examples/, and says where the pages under docs/ are.',
  ],
  exitCodes: [
    ["0", "Success."],
    ["1", "Something failed."],
    ["2", "The command line is wrong."],
    ["3", "There is no such cluster, or it was not ready in time."],
    ["4", "Acknowledged writes were lost, or an invariant was violated (chaos run)."],
  ],
  environment: [
    ["SAUROPOD_HOME", "Where clusters and images are kept."],
    ["SAUROPOD_RUNTIME", `The runtime that "up --runtime auto" uses: one of ${workerRuntimes.join(", ")}.`],
    ["KUBECONFIG", "The file that gets the cluster's context."],
  ],
  files: [
    ["~/.sauropod/NAME", "A cluster: its spec, certificates, data and logs."],
    ["~/.sauropod/.images", "The container images that all clusters share."],
  ],
};
