/** Generates the story of a pod from a seed. */
import { type Choose, chooser } from "../../kit/random.ts";
import type { ContainerStory, Incident, Outcome, PodStory, ProbeKind, ProbeStory, Run } from "./story.ts";

const initLayouts: ContainerStory["role"][][] = [
  ["init"],
  ["sidecar"],
  ["init", "init"],
  ["init", "sidecar"],
  ["sidecar", "init"],
  ["sidecar", "sidecar"],
  ["sidecar", "init", "sidecar"],
];

/** @param isReal makes the story short, and leaves out what a real runtime cannot be told to do */
export function generateStory(seed: number, isReal: boolean): PodStory {
  const pick = chooser(seed);
  const lastsMs = isReal ? 30_000 : pick(60_000, 60_000, 150_000, 150_000, 400_000);
  const inits = pick<ContainerStory["role"][]>([], [], [], ...initLayouts);
  const roles = [...inits, ...pick<ContainerStory["role"][]>(["main"], ["main"], ["main", "main"])];
  const hasOwnPolicies = pick(false, false, false, true);
  const containers = roles.map((role, i) => generateContainer(pick, `${role}-${i}`, role, hasOwnPolicies));
  const ending = (): Incident[] =>
    pick<Incident[]>(
      [],
      [{ type: "delete", graceSeconds: pick(1, 4, 10) }],
      [{ type: "shutdown", graceSeconds: pick(3, 10) }],
      isReal ? [] : [{ type: "deadline" }],
    );
  const disturbance = pick<Incident[]>(
    [],
    [{ type: "imageChange", name: containers[pick(0, 1, 2, 3, 4, 5) % containers.length]?.name ?? "" }],
    // Kubernetes disregards a container's own policy in a new sandbox, in ways that differ between its versions.
    isReal || hasOwnPolicies ? [] : [{ type: "sandboxLost" }],
  );
  const timeBetween = (from: number, to: number) => {
    const fraction = pick(0, ...Array.from({ length: 49 }, (_, i) => (i + 1) / 50));
    return 1000 * Math.ceil((from + fraction * (to - from)) * lastsMs / 1000);
  };
  const first = ending();
  const second = first[0]?.type === "deadline"
    ? []
    : pick([], [], [], ending().filter(({ type }) => type === "delete"));
  const endMs = timeBetween(0.3, 0.6);
  const incidents = [
    ...disturbance.map((each) => ({ ...each, atMs: timeBetween(0.02, 0.25) + 777 })),
    ...first.map((each) => ({ ...each, atMs: endMs + (each.type === "deadline" ? 0 : 777) })),
    ...first[0]?.type === "shutdown" ? second.map((each) => ({ ...each, atMs: endMs + 2_333 })) : [],
  ];
  return {
    restartPolicy: pick("Always", "OnFailure", "Never"),
    terminationGracePeriodSeconds: pick(0, 3, 8, isReal ? 5 : 30),
    containers,
    incidents,
    lastsMs,
    sandboxMs: pick(0, 300, 1_400),
    listMs: pick(0, 0, 4),
  };
}

function generateContainer(
  pick: Choose,
  name: string,
  role: ContainerStory["role"],
  hasOwnPolicy: boolean,
): ContainerStory {
  const run = (isLast: boolean): Run => ({
    lastsMs: role === "init" ? pick(600, 2_600) : pick(null, null, isLast ? null : 1_600, 4_600, 16_600),
    exitCode: role === "init" ? pick(0, 0, isLast ? 0 : 1, isLast ? 0 : 42) : pick(0, 1, 42),
    afterSigtermMs: pick(0, 0, 1_300, 6_300, null),
    sigtermExitCode: pick(0, 0, 143, 42),
  });
  const probe = (kind: ProbeKind) =>
    role !== "init" && pick(true, false, false) ? { [kind]: generateProbe(pick, kind) } : {};
  const ownPolicy = () => ({
    restartPolicy: pick("Never", "OnFailure", role === "main" ? "Always" : "Never"),
    ...pick({}, { restartsOn: 42 }),
  } as const);
  const policy = hasOwnPolicy && role !== "sidecar" ? pick<Partial<ContainerStory>>({}, ownPolicy()) : {};
  // Kubernetes stops the sandbox with the last container that fails a probe, and a rule may then restart it or not.
  const fatalProbes = "restartsOn" in policy ? {} : { ...probe("startup"), ...probe("liveness") };
  return {
    name,
    role,
    ...policy,
    runs: [run(false), run(false), run(true)].slice(pick(0, 1, 2)),
    probes: { ...fatalProbes, ...probe("readiness") },
    ...role === "init" ? {} : pick({}, {}, { preStopMs: pick(1_200, 5_200, 60_000) }),
  };
}

function generateProbe(pick: Choose, kind: ProbeKind): ProbeStory {
  const bias = pick<Outcome>("success", "success", "success", "failure", "hang", "error");
  return {
    hasUnknownPort: pick(true, ...Array<boolean>(11).fill(false)),
    isTcp: kind === "readiness" && pick(true, false),
    initialDelaySeconds: pick(0, 0, 2, 7),
    periodSeconds: pick(3, 5, 10),
    timeoutSeconds: pick(1, 2, 4, 9),
    successThreshold: kind === "readiness" ? pick(1, 1, 2) : 1,
    failureThreshold: pick(1, 2, 3),
    ...kind === "readiness" ? {} : pick({}, {}, { terminationGracePeriodSeconds: pick(1, 6) }),
    outcomes: Array.from({ length: 7 }, () => pick<Outcome>(bias, bias, bias, "success", "failure", "hang", "error")),
    takesMs: pick(0, 0, 400),
  };
}
