/**
 * Names the steps that correspond to an object of Chaos Mesh, and how they differ from it. docs/experiment-faults.md has
 * the table.
 * @see chaos-mesh controllers/chaosimpl, pkg/selector
 */
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import { parseDurationMs, ValueError } from "../../../base/values/mod.ts";

type Fields = Readonly<Record<string, unknown>>;

interface Translation {
  readonly steps: readonly (Fields | string)[];
  /** Each is a clause. One that does not apply to the object is false. */
  readonly differences: readonly (string | false)[];
}

/** The pods of a `selector` and its `mode`. */
interface Selection {
  readonly target: string;
  readonly labels: readonly string[];
  readonly isOne: boolean;
  readonly difference: string | false;
}

/** The parts of an object that the steps of all kinds share. */
interface Source {
  readonly spec: Fields;
  readonly pods: Selection;
  readonly peers: Selection | undefined;
  readonly namespace: string;
  readonly lasting: Fields;
}

export function isChaosMesh(object: unknown): boolean {
  return textAt(object, "apiVersion").startsWith("chaos-mesh.org/");
}

/** Returns a clause for a message. Capitals stand for what the object does not say in a form that a step takes. */
export function chaosMeshAdvice(object: unknown): string {
  const kind = textAt(object, "kind");
  const name = `${kind} ${textAt(object, "spec", "action")}`.trim();
  const lead = `Chaos Mesh's ${name} is not injected`;
  if (kind === "Workflow" || kind === "Schedule") {
    return `${lead}: list its faults in steps, and repeat them with rounds`;
  }
  if (items(getPath(object, "spec", "externalTargets")).length > 0) {
    return `${lead}, and no step corresponds to its externalTargets`;
  }
  const source = sourceOf(object);
  const translation = translate(name, source);
  if (translation === undefined) return `${lead}, and no step corresponds to it`;
  const steps = translation.steps.map(stepText);
  const differences = [...translation.differences, withoutCounterpart(source.spec, "remoteCluster")].filter(Boolean);
  const advice = steps.length === 1 ? `step is ${steps[0]}` : `steps are [${steps.join(", ")}]`;
  return `${lead}: the corresponding ${advice}${differences.length === 0 ? "" : `, but ${differences.join("; ")}`}`;
}

function sourceOf(object: unknown): Source {
  const spec = asRecord(getPath(object, "spec"));
  // A selector that names no namespace has that of its object.
  function namespacesOf(selection: unknown): readonly unknown[] {
    const named = items(getPath(selection, "selector", "namespaces"));
    return named.length > 0 ? named : [textAt(object, "metadata", "namespace") || "default"];
  }
  const [own] = namespacesOf(spec);
  const select = (selection: unknown) => selectionOf(selection, namespacesOf(selection).every((each) => each === own));
  const namespace = own === "default" ? "" : String(own);
  return {
    spec,
    pods: select(spec),
    peers: spec["target"] ? select(spec["target"]) : undefined,
    namespace,
    lasting: { for: textAt(spec, "duration"), namespace },
  };
}

function selectionOf(selection: unknown, isInOneNamespace: boolean): Selection {
  const { labelSelectors, namespaces: _, ...others } = asRecord(getPath(selection, "selector"));
  const labels = Object.keys(asRecord(labelSelectors)).map((name) => `${name}=${textAt(labelSelectors, name)}`);
  const mode = textAt(selection, "mode");
  const isOne = mode === "one" || mode === "fixed" && textAt(selection, "value") === "1";
  const unmatched = [
    ...isOne || mode === "all" ? [] : [`mode ${mode || "(none)"}`],
    ...Object.keys(others).map((name) => `selector.${name}`),
    ...isInOneNamespace ? [] : ["several namespaces"],
  ];
  if (unmatched.length === 0 && labels.length === 0) unmatched.push("a selector without labels");
  return unmatched.length === 0
    ? { target: `${isOne ? "one-of/" : ""}pod/${labels.join(",")}`, labels, isOne, difference: false }
    : { target: "PODS", labels: [], isOne, difference: `no target stands for ${unmatched.join(" or ")}` };
}

const noSpaceErrno = "28";

function translate(name: string, source: Source): Translation | undefined {
  const { spec, pods, namespace, lasting } = source;
  const at = (...path: string[]) => textAt(spec, ...path);
  const once = (step: Fields, ...differences: Translation["differences"]) => ({
    steps: [{ ...step, namespace }],
    differences: [pods.difference, ...differences],
  });
  const standing = (step: Fields, ...differences: Translation["differences"]) =>
    once({ ...step, ...lasting }, ...differences, followsSelector([pods]));
  const ioFields = [at("percent") === "100" ? "" : "percent", "path", "methods", "containerNames"];
  const graceful = "its pods end gracefully only if their kubelet has a shutdownGracePeriod, and else as in kill";
  switch (name) {
    case "PodChaos pod-kill":
      return once({ delete: pods.target, gracePeriod: `${at("gracePeriod") || 0}s` });
    case "PodChaos container-kill":
      return once({ kill: pods.target }, "the step kills all containers of a pod, and not only its containerNames");
    case "PodChaos pod-failure":
      return standing(
        { pause: pods.target },
        "Chaos Mesh ends the containers, so their ports refuse connections, whereas paused ones hang and keep their memory",
      );
    case "NetworkChaos partition":
    case "NetworkChaos netem":
    case "NetworkChaos delay":
    case "NetworkChaos loss":
      return translateNetwork(source);
    case "IOChaos latency":
      return standing(
        { "slow-disk": pods.target, by: at("delay") || "TIME" },
        "the step delays only fsync, on all crash-test volumes of a pod, and not each operation under volumePath",
        withoutCounterpart(spec, ...ioFields),
      );
    case "IOChaos fault":
      return at("errno") !== noSpaceErrno ? undefined : standing(
        { "disk-full": pods.target },
        "the step fails only writes that need space, on all crash-test volumes of a pod, and not each operation under volumePath",
        withoutCounterpart(spec, ...ioFields),
      );
    case "BlockChaos delay":
      return standing(
        { "slow-disk": pods.target, by: at("delay", "latency") || "TIME" },
        "the step delays only fsync, on all crash-test volumes of a pod, and not each request to the device of volumeName",
        withoutCounterpart(spec, "delay.jitter", "delay.correlation"),
      );
    case "StressChaos":
      return !getPath(spec, "stressors", "cpu") ? undefined : standing(
        { starve: pods.target, share: "10%" },
        "the step stops the whole pod for most of each 100 ms, and starts no workers that use its CPU, so choose the share yourself",
        withoutCounterpart(spec, "stressors.memory", "stressngStressors"),
      );
    // The clouds' calls to stop or restart a machine shut its system down. A restart or reset ignores `duration`.
    case "AWSChaos ec2-stop":
    case "GCPChaos node-stop":
    case "AzureChaos vm-stop":
      return { steps: [{ shutdown: "NODE", for: at("duration") }], differences: [`in a cloud ${graceful}`] };
    case "AWSChaos ec2-restart":
    case "AzureChaos vm-restart":
      return { steps: [{ shutdown: "NODE", for: "BOOT_TIME" }], differences: [`in a cloud ${graceful}`] };
    case "GCPChaos node-reset":
      return { steps: [{ kill: "NODE", for: "BOOT_TIME" }], differences: [] };
    default:
      return undefined;
  }
}

/** Chaos Mesh acts on outgoing packets, by default on those of the selected pods. Any other direction needs a target, except in a partition. */
function translateNetwork({ spec, pods, peers, namespace, lasting }: Source): Translation | undefined {
  const direction = textAt(spec, "direction") || "to";
  const isPartition = spec["action"] === "partition";
  if (!isPartition && peers === undefined && direction !== "to") return undefined;
  const sides = peers === undefined ? [pods] : direction === "from" ? [peers, pods] : [pods, peers];
  const between = peers === undefined ? pods.target : sides.map(({ target }) => target);
  const isIncomingOnly = peers === undefined && direction === "from";
  const oneWay = direction !== "both" && !isIncomingOnly;
  // Chaos Mesh applies all of netem's parameters that the object has, whichever of them the action names.
  const delay = spec["delay"] && !isPartition ? delayOf(spec["delay"]) : undefined;
  const faults: Fields[] = isPartition ? [{ partition: between }] : [
    ...delay ? [{ delay: between, ...delay.fields }] : [],
    ...spec["loss"] ? [{ drop: between, share: `${textAt(spec, "loss", "loss") || "N"}%` }] : [],
  ];
  if (faults.length === 0) return undefined;
  const netemFields = ["delay.correlation", "delay.reorder", "loss.correlation", "duplicate", "corrupt", "rate"];
  return {
    steps: [
      ...faults.map((fault, i) => ({ ...fault, oneWay, ...i === faults.length - 1 ? lasting : { namespace } })),
      ...faults.length > 1 && lasting["for"] ? ["heal"] : [],
    ],
    differences: [
      ...new Set(sides.map(({ difference }) => difference)),
      isIncomingOnly && "the step also cuts the pods' outgoing packets",
      peers === undefined &&
      `the step spares the kubelet's probes${pods.isOne ? "" : " and the traffic among the selected pods"}`,
      peers !== undefined && mayOverlap(pods, peers) && "the step refuses a pod that is on both sides",
      peers !== undefined && !isPartition &&
      "the step also reaches packets that are sent to a Service's address, which Chaos Mesh does not match",
      delay?.difference ?? false,
      withoutCounterpart(spec, "device", "targetDevice", ...isPartition ? [] : netemFields),
      followsSelector(sides),
    ],
  };
}

/** netem varies a delay by its jitter in both directions, whereas a step's jitter only adds to it. */
function delayOf(delay: unknown): { readonly fields: Fields; readonly difference: string | false } {
  const latency = textAt(delay, "latency");
  try {
    const latencyMs = parseDurationMs(latency);
    const jitterMs = parseDurationMs(textAt(delay, "jitter") || "0");
    if (jitterMs === 0) return { fields: { by: latency }, difference: false };
    const leastMs = Math.max(0, latencyMs - jitterMs);
    return {
      fields: { by: `${leastMs}ms`, jitter: `${latencyMs + jitterMs - leastMs}ms` },
      difference: `the step's jitter keeps packets in order${
        jitterMs > latencyMs ? ", and delays them more on average" : ""
      }`,
    };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    return { fields: { by: "TIME" }, difference: false };
  }
}

/** Two selections are disjoint if they give one label different values. Two random choices are never the same pod. */
function mayOverlap(a: Selection, b: Selection): boolean {
  const keyOf = (label: string) => label.split("=")[0];
  return !(a.isOne && b.isOne) && !a.labels.some((x) => b.labels.some((y) => x !== y && keyOf(x) === keyOf(y)));
}

function followsSelector(sides: readonly Selection[]): string | false {
  return sides.some(({ isOne, labels }) => !isOne && labels.length > 0) &&
    "the step also reaches pods that match later, whereas Chaos Mesh selects once";
}

/** Names those of the fields that the object sets. A correlation or jitter of zero is Chaos Mesh's default. */
function withoutCounterpart(spec: Fields, ...paths: string[]): string | false {
  const given = paths.filter((path) => {
    const value = getPath(spec, ...path.split("."));
    return value !== undefined && (path === "percent" || !/^0(ms)?$/.test(textAt(value)));
  });
  return given.length > 0 && `nothing corresponds to its ${given.join(" and ")}`;
}

function textAt(value: unknown, ...path: string[]): string {
  const found = getPath(value, ...path);
  return typeof found === "string" || typeof found === "number" ? `${found}` : "";
}

function stepText(step: Fields | string): string {
  if (typeof step === "string") return step;
  const fields = Object.entries(step).filter(([, value]) => value);
  return `{ ${fields.map(([name, value]) => `${name}: ${flowText(value)}`).join(", ")} }`;
}

function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  return typeof value === "string" && /^\w[\w./=%-]*$/.test(value) ? value : JSON.stringify(value);
}
