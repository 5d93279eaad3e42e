/** Sends generated pods to one kubelet, and compares what it admits and preempts with the model. */
import type { Node } from "../../../api/gen/types.ts";
import { formatTime } from "../../../api/time.ts";
import type { PodObject } from "../../../kubelet/node_agent.ts";
import { podOf, TestNode } from "../../../kubelet/testing.ts";
import { type Choose, chooser } from "../../kit/random.ts";
import { admit, type AdmittingNode, type Amounts, type Applicant } from "./admission_model.ts";

const podsPerNode = 8;

/**
 * Returns the first difference from the model, or null. After the pods have arrived, the node changes and its kubelet
 * restarts, which admits them again in the order of their creation (`HandlePodAdditions` in pkg/kubelet/kubelet.go).
 */
export async function compareAdmission(seed: number): Promise<string | null> {
  const pick = chooser(seed);
  using node = new TestNode();
  const expected = new Map<string, string>();
  let running: Applicant[] = [];
  /** Returns false if the outcome is open, since Kubernetes takes any of several victims with the same requests. */
  function predict(model: AdmittingNode, pod: Applicant): boolean {
    const decision = admit(model, running, pod);
    if ("reason" in decision) {
      expected.set(pod.name, decision.reason);
      return true;
    }
    const { victims } = decision;
    if (victims.some((victim) => running.some((each) => each !== victim && isTie(each, victim)))) return false;
    expected.set(pod.name, "Running");
    for (const { name } of victims) expected.set(name, "Preempting");
    running = [...running.filter((each) => !victims.includes(each)), pod];
    return true;
  }
  async function firstDifference(when: string): Promise<string | null> {
    await node.pass(100_000);
    for (const [name, outcome] of expected) {
      const { reason, phase } = node.pods.get(name)?.status ?? {};
      if ((reason ?? phase) !== outcome) return `${when}, ${name} is ${reason ?? phase}, not ${outcome}`;
      if (outcome !== "Running" && (await node.running(name)).length > 0) return `${when}, ${name} still runs`;
    }
    return null;
  }
  const first = generateNode(pick);
  node.agent.nodeChanged(nodeObjectOf(first, "ssd"));
  for (let i = 0; i < podsPerNode; i++) {
    const pod = generateApplicant(pick, i);
    if (!predict(first, pod)) break;
    node.put(podOfApplicant(pick, pod));
    // The next pod may come before the victims have ended.
    await node.pass(pick(0, 40_000));
  }
  const difference = await firstDifference("at first");
  if (difference !== null) return difference;
  const second = pick(first, generateNode(pick), { ...first, allocatable: { ...first.allocatable, cpu: 2_500 } });
  const disk = pick("ssd", "ssd", "ssd", "hdd");
  for (const pod of running.splice(0).sort((a, b) => a.createdAtMs - b.createdAtMs)) {
    if (!predict(second, { ...pod, matchesLabels: disk === "ssd" })) return null;
  }
  node.nodeObject = nodeObjectOf(second, disk);
  node.restartKubelet(pick(() => {}, () => node.runtime.losePower()));
  return await firstDifference("after a restart");
}

function generateNode(pick: Choose): AdmittingNode {
  const allocatable = { pods: pick(3, 110), cpu: 4_000, memory: 4_096, "ephemeral-storage": 1_024 };
  return {
    allocatable: { ...allocatable, ...pick<Amounts>({}, { "example.com/gpu": 2 }) },
    isTainted: pick(false, false, true),
  };
}

function nodeObjectOf({ allocatable, isTainted }: AdmittingNode, disk: string): Node {
  return {
    metadata: { name: "node", uid: "node", labels: { disk, "kubernetes.io/os": "linux" } },
    spec: { taints: isTainted ? [{ key: "t", effect: "NoExecute" }] : [] },
    status: { allocatable: quantitiesOf(allocatable) },
  };
}

function isTie({ requests: a }: Applicant, { requests: b }: Applicant): boolean {
  return a.cpu === b.cpu && a.memory === b.memory;
}

function generateApplicant(pick: Choose, i: number): Applicant {
  const seldom = () => pick(true, false, false, false, false, false, false, false, false, false);
  return {
    name: `pod-${i}`,
    createdAtMs: (pick(0, 1, 2) * podsPerNode + i) * 1_000,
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
  const labels = osLabel === null ? {} : { "kubernetes.io/os": osLabel };
  return { ...pod, metadata: { ...pod.metadata, labels, creationTimestamp: formatTime(applicant.createdAtMs) } };
}
