/** Names the step that corresponds to an object of Chaos Mesh. docs/experiment-faults.md has the table. */
import { asRecord, getPath, items } from "../../../api/json_value.ts";

export function isChaosMesh(object: unknown): boolean {
  return textAt(object, "apiVersion").startsWith("chaos-mesh.org/");
}

/** Returns a clause for a message. Capitals stand for what the object does not say in a form that a step takes. */
export function chaosMeshAdvice(object: unknown): string {
  const kind = textAt(object, "kind");
  const lead = `Chaos Mesh's ${`${kind} ${textAt(object, "spec", "action")}`.trim()} is not injected`;
  if (kind === "Workflow" || kind === "Schedule") {
    return `${lead}: list its faults in steps, and repeat them with rounds`;
  }
  if (items(getPath(object, "spec", "externalTargets")).length > 0) {
    return `${lead}, and no step corresponds to its externalTargets`;
  }
  if (textAt(object, "spec", "action") === "netem") {
    return `${lead}: write its delay and loss as the steps delay and drop`;
  }
  const step = correspondingStep(object);
  if (step === undefined) return `${lead}, and no step corresponds to it`;
  const fields = Object.entries(step).filter(([, value]) => value).map(([name, value]) =>
    `${name}: ${flowText(value)}`
  );
  const dropped = fieldsWithoutCounterpart.filter((path) => getPath(object, "spec", ...path.split(".")) !== undefined);
  const without = dropped.length === 0 ? "" : `but for its ${dropped.join(" and ")}, `;
  return `${lead}: ${without}the corresponding step is { ${fields.join(", ")} }`;
}

const fieldsWithoutCounterpart = [
  "containerNames",
  "path",
  "percent",
  "methods",
  "delay.correlation",
  "delay.reorder",
  "loss.correlation",
  "stressors.memory",
];

function correspondingStep(object: unknown): Record<string, unknown> | undefined {
  const spec = asRecord(getPath(object, "spec"));
  const at = (...path: string[]) => textAt(spec, ...path);
  const [own] = namespacesOf(spec, object);
  // A step selects pods by their labels in one namespace only.
  const podsOf = (selection: unknown) =>
    namespacesOf(selection, object).every((each) => each === own) ? targetOf(selection) : "PODS";
  const namespace = own === "default" ? "" : own;
  const pods = podsOf(spec);
  const lasting = { for: at("duration"), namespace };
  const sides = [pods, podsOf(spec["target"])];
  const between = spec["target"] === undefined ? pods : at("direction") === "from" ? sides.toReversed() : sides;
  const link = { oneWay: spec["target"] !== undefined && at("direction") !== "both", ...lasting };
  switch (`${textAt(object, "kind")} ${at("action")}`.trim()) {
    case "PodChaos pod-kill":
      return { delete: "pod-of/WORKLOAD", namespace };
    case "PodChaos container-kill":
      return { kill: pods, namespace };
    case "PodChaos pod-failure":
      return { pause: pods, ...lasting };
    case "NetworkChaos partition":
      return { partition: between, ...link };
    case "NetworkChaos delay":
      return { delay: between, by: at("delay", "latency") || "TIME", jitter: at("delay", "jitter"), ...link };
    case "NetworkChaos loss":
      return { drop: between, share: `${at("loss", "loss") || "N"}%`, ...link };
    case "IOChaos latency":
    case "BlockChaos delay":
      return { "slow-disk": pods, by: at("delay") || at("delay", "latency") || "TIME", ...lasting };
    case "IOChaos fault":
      return at("errno") === noSpaceErrno ? { "disk-full": pods, ...lasting } : undefined;
    case "StressChaos":
      return getPath(spec, "stressors", "cpu") ? { starve: pods, share: "10%", ...lasting } : undefined;
    default:
      return /^(ec2|node|vm)-(stop|restart|reset)$/.test(at("action"))
        ? { kill: "NODE", for: at("duration") }
        : undefined;
  }
}

const noSpaceErrno = "28";

/** A selector that names no namespace has that of its object. */
function namespacesOf(selection: unknown, object: unknown): readonly unknown[] {
  const named = items(getPath(selection, "selector", "namespaces"));
  return named.length > 0 ? named : [textAt(object, "metadata", "namespace") || "default"];
}

function targetOf(selection: unknown): string {
  const { labelSelectors, namespaces: _, ...others } = asRecord(getPath(selection, "selector"));
  const labels = Object.keys(asRecord(labelSelectors)).map((name) => `${name}=${textAt(labelSelectors, name)}`);
  const mode = textAt(selection, "mode");
  if (labels.length === 0 || Object.keys(others).length > 0 || mode !== "one" && mode !== "all") return "PODS";
  return `${mode === "one" ? "one-of/" : ""}pod/${labels.join(",")}`;
}

function textAt(value: unknown, ...path: string[]): string {
  const found = getPath(value, ...path);
  return typeof found === "string" || typeof found === "number" ? `${found}` : "";
}

function flowText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  return typeof value === "string" && /^\w[\w./=%-]*$/.test(value) ? value : JSON.stringify(value);
}
