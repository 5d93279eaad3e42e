import { parseSubject } from "../experiments/engine/subjects/choice.ts";

export const subjectFlag = {
  value: "<subject>",
  help:
    "what to run on: sauropod; kubernetes, for etcd and Kubernetes's own programs from the PATH; or context/NAME, for the cluster of that kubeconfig context",
  parse: parseSubject,
  default: "sauropod",
} as const;

export const cleanUpFlag = {
  help: "with --subject context/NAME: first remove what killed runs have left there",
} as const;
