/** Sends generated pods to one kubelet, and compares what it admits and preempts with the model. */
import type { PodObject } from "../../../kubelet/node_agent.ts";
import { podOf, TestNode } from "../../../kubelet/testing.ts";
import type { Choose } from "../pods/random_pod.ts";
import { admit, type AdmittingNode, type Amounts, type Applicant } from "./admission_model.ts";
import { chooser } from "./generate.ts";

const podsPerNode = 8;

/** Returns the first difference from the model, or null. */
export async function compareAdmission(seed: number): Promise<string | null> {
  const pick = chooser(seed);
  const allocatable = { pods: pick(3, 110), cpu: 4_000, memory: 4_096, "ephemeral-storage": 1_024 };
  const model: AdmittingNode = {
    allocatable: { ...allocatable, ...pick<Amounts>({}, { "example.com/gpu": 2 }) },
    isTainted: pick(false, false, true),
  };
  using node = new TestNode();
  const nodeObject = {
    metadata: { ...node.agent.node.metadata, labels: { disk: "ssd", "kubernetes.io/os": "linux" } },
    spec: { taints: model.isTainted ? [{ key: "t", effect: "NoExecute" }] : [] },
    status: { allocatable: quantitiesOf(model.allocatable) },
  };
  const expected = new Map<string, string>();
  let running: Applicant[] = [];
  for (let i = 0; i < podsPerNode; i++) {
    const pod = generateApplicant(pick, i);
    const decision = admit(model, running, pod);
    expected.set(pod.name, "reason" in decision ? decision.reason : "Running");
    if ("victims" in decision) {
      // Kubernetes takes any of several victims that request the same CPU and memory.
      if (decision.victims.some((victim) => running.some((each) => each !== victim && isTie(each, victim)))) {
        expected.delete(pod.name);
        break;
      }
      for (const { name } of decision.victims) expected.set(name, "Preempting");
      running = [...running.filter((each) => !decision.victims.includes(each)), pod];
    }
    // The test's API does not keep the Node, so the kubelet forgets it with its next report.
    node.agent.nodeChanged(nodeObject);
    node.put(podOfApplicant(pick, pod));
    // The next pod may come before the victims have ended.
    await node.pass(pick(0, 40_000));
  }
  await node.pass(100_000);
  for (const [name, outcome] of expected) {
    const { reason, phase } = node.pods.get(name)?.status ?? {};
    if ((reason ?? phase) !== outcome) return `${name} is ${reason ?? phase}, not ${outcome}`;
  }
  return null;
}

function isTie({ requests: a }: Applicant, { requests: b }: Applicant): boolean {
  return a.cpu === b.cpu && a.memory === b.memory;
}

function generateApplicant(pick: Choose, i: number): Applicant {
  const seldom = () => pick(true, false, false, false, false, false, false, false, false, false);
  return {
    name: `pod-${i}`,
    priority: pick(0, 0, 1_000, 2_000_000_000, 2_000_001_000),
    requests: {
      ...seldom() ? {} : { cpu: pick(500, 1_000, 2_000, 3_000) + i },
      ...pick({}, { memory: pick(512, 2_048, 3_000) }),
      ...seldom() ? { "ephemeral-storage": pick(600, 2_000) } : {},
      ...seldom() ? { "example.com/gpu": pick(1, 2) } : {},
    },
    hasLimits: pick(true, false),
    hostPort: pick(null, null, null, 80),
    matchesLabels: !seldom(),
    toleratesTaint: pick(true, true, true, false),
    os: seldom() ? pick("linux", "windows") : null,
    osLabel: seldom() ? pick("linux", "windows") : null,
  };
}

function quantitiesOf(amounts: Amounts): Record<string, string> {
  const units: Record<string, string> = { cpu: "m", memory: "Mi", "ephemeral-storage": "Mi" };
  return Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, `${amount}${units[name] ?? ""}`]));
}

function podOfApplicant(pick: Choose, applicant: Applicant): PodObject {
  const { name, priority, hostPort, os, osLabel } = applicant;
  const requests = quantitiesOf(applicant.requests);
  const container = {
    name: "c",
    image: pick("i", "stubborn"),
    resources: { requests, ...applicant.hasLimits ? { limits: requests } : {} },
    ports: hostPort === null ? [] : [{ containerPort: 80, hostPort }],
  };
  const pod = podOf(name, {
    priority,
    containers: [container],
    nodeSelector: { disk: applicant.matchesLabels ? "ssd" : "hdd" },
    tolerations: applicant.toleratesTaint ? [{ operator: "Exists" }] : [],
    ...os === null ? {} : { os: { name: os } },
  });
  return osLabel === null ? pod : { ...pod, metadata: { ...pod.metadata, labels: { "kubernetes.io/os": osLabel } } };
}
