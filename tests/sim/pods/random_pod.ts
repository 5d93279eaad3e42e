import type { Container } from "../../../api/gen/types.ts";
import type { PodObject } from "../../../kubelet/node_agent.ts";
import type { Choose } from "../../kit/random.ts";

export const labels = { app: "random" };
/** More than the node has. */
export const tooManyCpus = "9";
export const taint = { key: "broken", effect: "NoExecute" };

/** Returns the port of a pod's probes, by which the world tells them from those of other pods. */
export function probePort(name: string): number {
  return name.charCodeAt(0);
}

/** Returns a pod with random init containers, sidecars, hooks, probes, restart policies and rules, and tolerations. */
export function randomPod(name: string, pick: Choose): PodObject {
  const grace = pick(2, 30, 120);
  const hook = () => ({ sleep: { seconds: Math.min(grace, pick(1, 4, 100)) } });
  const probe = { tcpSocket: { port: probePort(name) }, periodSeconds: 5, initialDelaySeconds: pick(0, 3) };
  const restartPolicy = pick("Always", "OnFailure", "Never");
  const limits = pick({}, { "ephemeral-storage": "1Mi" });
  const lasting = (name: string): Container => ({
    name,
    image: pick("i", "stubborn"),
    resources: { requests: { cpu: "100m" }, limits },
    ...pick({}, { startupProbe: probe }, { readinessProbe: probe, livenessProbe: probe }),
    ...pick({}, { lifecycle: { preStop: hook() } }, { lifecycle: { postStart: { sleep: { seconds: 2 } } } }),
    ...restartPolicy !== "Never" &&
      pick({}, { resizePolicy: [{ resourceName: "cpu", restartPolicy: "RestartContainer" }] }),
  });
  const init = (name: string) =>
    pick<Container[]>([], [{ name, image: "i" }], [{ ...lasting(name), restartPolicy: "Always" }]);
  const rules = [{ action: pick("Restart", "RestartAllContainers"), exitCodes: { operator: "In", values: [137] } }];
  const withRules = { name: "b", image: "i", restartPolicy: "Never", restartPolicyRules: rules };
  const toleration = { ...taint, operator: "Exists" };
  return {
    metadata: { name, namespace: "default", labels },
    spec: {
      nodeName: "node",
      automountServiceAccountToken: false,
      restartPolicy,
      terminationGracePeriodSeconds: grace,
      tolerations: pick([], [{ ...toleration, tolerationSeconds: 10 }], [toleration], [toleration]),
      initContainers: ["i1", "i2", "i3"].flatMap(init),
      containers: [lasting("a"), ...pick<Container[]>([], [lasting("b")], [withRules])],
    },
  };
}
