/** The shared parts of the causes that blame where a workload's pods are. */
import type { Evidence } from "../evidence.ts";
import type { Workload } from "../input/application.ts";
import { unknownKeysOf } from "../preferences.ts";
import { advice, spread } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Diagnosis } from "../weakness.ts";

const wellKnownKeys =
  /^((topology|failure-domain\.beta)\.kubernetes\.io\/(zone|region)|(node|beta)\.kubernetes\.io\/instance-type)$/;

/** Whether a single loss has taken all ready pods because they were in its place. */
export function isAllInPlace({ loss, spared }: Evidence): boolean {
  return spared === 0 && loss.kind !== "rollout" && !loss.isInRollout;
}

/** Explains several replicas that were all in the lost node or zone. */
export function together(evidence: Evidence, scene: Scene): Diagnosis | undefined {
  const { loss, workload } = evidence;
  const { standbys } = workload;
  const ready = standbys.reduce((sum, each) => sum + scene.hostsOf(each).length, evidence.before);
  if (!isAllInPlace(evidence) || ready < 2) return undefined;
  const [apart, where] = loss.kind === "zone"
    ? ["in different zones", `in ${loss.place}`]
    : ["on different nodes", `on ${loss.place}`];
  const explanation = loss.isWorstPlacement
    ? `Nothing keeps its replicas ${apart}. While other nodes took no pods, the scheduler put them all ${where}.`
    : `Its ${ready} ready replicas are all ${where}.`;
  if (standbys.length === 0) {
    return withUnknownKey({ severity: "error", explanation, remedy: spread(workload, scene) }, workload, scene);
  }
  return {
    severity: "error",
    explanation: `${explanation} That includes ${
      standbys.map(({ name }) => name).join(" and ")
    }, behind the same Service.`,
    remedy: advice("Give them topologySpreadConstraints whose selector matches the pods of all."),
  };
}

/** Adds that a preference has no effect because no node has its key. A patch would leave that key in place. */
export function withUnknownKey(diagnosis: Diagnosis, workload: Workload, { subject, nodes }: Scene): Diagnosis {
  const [key] = unknownKeysOf(workload, nodes);
  if (key === undefined) return diagnosis;
  // Real nodes have labels that stand-ins lack, but Kubernetes defines only a few under its own domain.
  const mayExist = !subject.hasRealNodes && (!/kubernetes\.io\//.test(key) || wellKnownKeys.test(key));
  return {
    severity: mayExist ? "warning" : diagnosis.severity,
    explanation: `${diagnosis.explanation} No node has the label ${key}, so the scheduler ignores its preference.`,
    remedy: advice(`Correct that topologyKey${mayExist ? ", or give your own nodes with --cluster" : ""}.`),
  };
}

export function leftText({ loss, lowest, workload }: Evidence): string {
  const lead = loss.isWorstPlacement ? "In a placement that its constraints allow, one" : "One";
  const what = loss.kind === "node" || loss.kind === "zone" ? `lost ${loss.kind}` : loss.kind;
  return `${lead} ${what} leaves ${lowest} of its ${workload.replicas} replicas`;
}
