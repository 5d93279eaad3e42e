import { podWebhooksOf, webhooksOf } from "../input/routes.ts";
import { patchOf } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";

export const webhookBlocksItsOwnPods: Cause = {
  name: "webhook blocks its own pods",
  meaning: "A webhook must admit the pods that serve it, so they cannot return once all are down.",
  checks: { webhook: "workload" },
  explains: {
    "stuck"({ workload, evidence: { obstacle } }, { subject }) {
      if (obstacle?.kind !== "webhook") return undefined;
      const webhooks = podWebhooksOf(workload, webhooksOf(subject.given));
      const failing = webhooks.find(({ hook }) => obstacle.text.includes(`"${hook.name}"`));
      if (failing === undefined) return undefined;
      const exemption = { key: "kubernetes.io/metadata.name", operator: "NotIn", values: [workload.namespace] };
      const exempted = webhooks.filter(({ from }) => from.name === failing.from.name).map(({ hook }) => ({
        name: hook.name,
        namespaceSelector: { matchExpressions: [...hook.namespaceSelector?.matchExpressions ?? [], exemption] },
      }));
      return {
        blamed: failing.from,
        severity: "error",
        explanation: `Once all pods of ${workload.name} are down, the API refuses new ones, because the webhook ` +
          `${failing.hook.name} that they serve must admit them.`,
        remedy: {
          advice: `Exempt the namespace ${workload.namespace} with its namespaceSelector, or those pods with its ` +
            "objectSelector.",
          patches: [patchOf(failing.from, { webhooks: exempted })],
        },
      };
    },
  },
};
