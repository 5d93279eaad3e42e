/**
 * The model of the pods that Kubernetes's kubelet admits, and of those that it preempts. It follows `Admit` in
 * pkg/kubelet/lifecycle/predicate.go and pkg/kubelet/preemption/preemption.go.
 */

/** The resources are in the order in which the scheduler's `Fits` reports them. */
export const resourceNames = ["pods", "cpu", "memory", "ephemeral-storage", "example.com/gpu"] as const;
export type Amounts = Readonly<Partial<Record<typeof resourceNames[number], number>>>;

export interface Applicant {
  readonly name: string;
  /** A pod may be bound to the node long after its creation. */
  readonly createdAtMs: number;
  readonly priority: number;
  readonly requests: Amounts;
  /** Whether the limits equal the requests. */
  readonly hasLimits: boolean;
  readonly hostPort: number | null;
  readonly matchesLabels: boolean;
  readonly toleratesTaint: boolean;
  /** The pod's `spec.os.name`, and its label `kubernetes.io/os`. */
  readonly os: string | null;
  readonly osLabel: string | null;
}

export interface AdmittingNode {
  /** An extended resource that is absent here is not checked. */
  readonly allocatable: Amounts;
  /** Whether the node has a taint with the effect `NoExecute`. */
  readonly isTainted: boolean;
}

export type AdmissionDecision = { readonly reason: string } | { readonly victims: readonly Applicant[] };
type Shortage = readonly (readonly [keyof Amounts, number])[];

const criticalPriority = 2_000_000_000;

export function admit(node: AdmittingNode, running: readonly Applicant[], pod: Applicant): AdmissionDecision {
  if ((pod.osLabel ?? "linux") !== "linux") return { reason: "PodOSSelectorNodeLabelDoesNotMatch" };
  if ((pod.os ?? "linux") !== "linux") return { reason: "PodOSNotSupported" };
  const shortage: Shortage = resourceNames.flatMap((name) => {
    const freeAmount = (node.allocatable[name] ?? Infinity) - total(running, name);
    return amountOf(pod, name) > Math.max(0, freeAmount) ? [[name, amountOf(pod, name) - freeAmount] as const] : [];
  });
  const otherReasons = [
    ...pod.matchesLabels ? [] : ["NodeAffinity"],
    ...pod.hostPort !== null && running.some(({ hostPort }) => hostPort === pod.hostPort) ? ["NodePorts"] : [],
    ...node.isTainted && !pod.toleratesTaint ? ["TaintToleration"] : [],
  ];
  const isCritical = pod.priority >= criticalPriority;
  const [reason] = [...isCritical ? [] : shortage.map(([name]) => `OutOf${name}`), ...otherReasons];
  if (reason !== undefined) return { reason };
  const candidates = running.filter(({ priority }) => priority < pod.priority);
  if (remaining(shortage, candidates).length > 0) return { reason: "UnexpectedAdmissionError" };
  const ofClass = (name: string) => candidates.filter((each) => qosClassOf(each) === name);
  const bestEffort = ofClass("BestEffort");
  const guaranteed = choose(ofClass("Guaranteed"), remaining(shortage, [...bestEffort, ...ofClass("Burstable")]));
  const burstable = choose(ofClass("Burstable"), remaining(shortage, [...bestEffort, ...guaranteed]));
  const others = [...burstable, ...guaranteed];
  return { victims: [...choose(bestEffort, remaining(shortage, others)), ...others] };
}

function amountOf(pod: Applicant, name: keyof Amounts): number {
  return name === "pods" ? 1 : pod.requests[name] ?? 0;
}

function total(pods: readonly Applicant[], name: keyof Amounts): number {
  return pods.reduce((sum, pod) => sum + amountOf(pod, name), 0);
}

function remaining(shortage: Shortage, victims: readonly Applicant[]): Shortage {
  return shortage.map(([name, amount]) => [name, amount - total(victims, name)] as const).filter(([, it]) => it > 0);
}

function qosClassOf({ requests: { cpu, memory }, hasLimits }: Applicant): string {
  if (!cpu && !memory) return "BestEffort";
  return cpu && memory && hasLimits ? "Guaranteed" : "Burstable";
}

/** Takes the pod that leaves the least shortage, and among equals the smallest, until there is none. */
function choose(candidates: readonly Applicant[], shortage: Shortage): Applicant[] {
  const distance = (pod: Applicant) =>
    shortage.reduce((sum, [name, amount]) => sum + (Math.max(0, amount - amountOf(pod, name)) / amount) ** 2, 0);
  const [best, ...others] = candidates.toSorted((a, b) =>
    distance(a) - distance(b) || amountOf(a, "memory") - amountOf(b, "memory") ||
    amountOf(a, "cpu") - amountOf(b, "cpu")
  );
  return best === undefined || shortage.length === 0 ? [] : [best, ...choose(others, remaining(shortage, [best]))];
}
