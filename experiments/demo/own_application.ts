/** Adapts the built-in tour to the user's own application. */
import { getPath, items } from "../../api/json_value.ts";
import { isRecord } from "../../base/json.ts";

/** These name the built-in application in the files of the tour. */
const builtIn = { manifest: "../app.yaml", workload: "deployment/web", service: "web" };

/**
 * Returns a file of the built-in tour with its steps aimed at `workload`, such as `statefulset/db`. Returns null if the
 * file brings manifests of its own, because those fit only the built-in application.
 * @param outageMs how long a step watches a lost node, since the workload's pods may never be replaced
 */
export function adaptTourFile(document: unknown, workload: string, outageMs: number): object | null {
  const steps = items(getPath(document, "steps"));
  const bringsManifests = steps.some((step) => getPath(step, "apply") !== undefined) ||
    items(getPath(document, "cluster", "manifests")).some((path) => path !== builtIn.manifest);
  if (bringsManifests) return null;

  const losesNodes = steps.some((step) => /^(node|zone)-of\//.test(`${getPath(step, "kill")}`));
  const fields = fieldsOf(document);
  // The cluster's manifests would create the built-in application.
  delete fields["cluster"];
  return {
    ...fields,
    traffic: items(fields["traffic"]).filter((each) => getPath(each, "service") !== builtIn.service),
    steps: steps.map((step) =>
      losesNodes && getPath(step, "wait") ? { sleep: `${outageMs}ms` } : aimStep(step, workload)
    ),
  };
}

/** Replaces the built-in workload in a step's target, which may have a prefix such as `node-of/`. */
function aimStep(step: unknown, workload: string): object {
  const fields = fieldsOf(step);
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value === "string" && value.endsWith(builtIn.workload)) {
      fields[name] = value.slice(0, -builtIn.workload.length) + workload;
    }
  }
  return fields;
}

/** Returns a shallow copy of an object. */
function fieldsOf(value: unknown): Record<string, unknown> {
  return isRecord(value) ? { ...value } : {};
}
