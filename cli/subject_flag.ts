import { parseSubject } from "../experiments/engine/subjects/choice.ts";

export const subjectFlag = {
  value: "<subject>",
  help: "what to run on: sauropod, or kubernetes for etcd and Kubernetes's own programs from the PATH",
  parse: parseSubject,
  default: "sauropod",
} as const;
