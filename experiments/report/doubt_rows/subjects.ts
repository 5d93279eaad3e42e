/** The doubts about the subjects other than Sauropod. */
import type { DoubtRows } from "./row.ts";

export const ofSubjects = {
  "old-etcd": { meaning: "etcd is too old for kube-apiserver's defaults. Use 3.5.13 or later." },
  "etcd-keeps-page-cache": {
    meaning: "Without FUSE, a loss of power keeps what etcd has not synced.",
    harmless: "etcd syncs a write before it acknowledges it.",
  },
  "harm-unjudged": { meaning: "Nodes or pods of your cluster were harmed, perhaps as your commands intended." },
  "controller-writes-unread": {
    meaning: "Some requests of your controller were not valid HTTP, so two of its replicas may have written unnoticed.",
  },
} as const satisfies DoubtRows;
