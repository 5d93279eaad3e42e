/** Turns a plan into one that may be published: it holds no value that may be a password, and no path of this machine. */
import { encodeYaml } from "../../api/codec/yaml.ts";
import { asRecord, clone, isRecord, items } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import type { Step, Traffic } from "../engine/file/types.ts";
import { Redactor } from "../engine/input/redact.ts";
import type { DemoPlan, SitePlan } from "./plan.ts";

/** The annotations that the simulation reads. Others may hold anything, such as a password in a URL. */
const keptAnnotation = /^sauropod\.dev\/|^storageclass\.kubernetes\.io\/|^controller\.kubernetes\.io\//;

/** @param isPublic whether a file is one of Sauropod's own examples, which need no redaction */
export function sitePlanOf(plan: DemoPlan, isPublic: (path: string) => boolean): SitePlan {
  const redactor = new Redactor();
  /** The name in the site of each path. */
  const names = new Map<string, string>();
  const files = new Map<string, string>();

  function publish(objects: readonly ManifestObject[]): ManifestObject[] {
    const published = objects.map(({ object, file }) => ({
      object: isPublic(file) ? object : redacted(object, redactor),
      file: names.getOrInsertComputed(file, () => freeFileName(file, new Set(names.values()))),
    }));
    for (const [name, own] of Map.groupBy(published, ({ file }) => file)) {
      if (!files.has(name)) files.set(name, own.map(({ object }) => encodeYaml(object)).join("---\n"));
    }
    return published;
  }

  function publishStep(step: Step): Step {
    if (step.kind !== "apply") return step;
    const objects = publish(step.objects);
    const path = objects[0]?.file ?? "";
    return { kind: "apply", line: step.line, text: `apply ${path}`, path, objects, assumptions: [] };
  }

  const objects = publish(plan.objects);
  const steps = plan.steps.map((step) => ({
    ...step,
    objects: publish(step.objects),
    traffic: step.traffic.map(withoutContent),
    steps: step.steps.map(publishStep),
  }));
  return { ...plan, objects, traffic: plan.traffic.map(withoutContent), steps, files: [...files] };
}

function redacted(object: KubeObject, redactor: Redactor): KubeObject {
  const copy = clone(object);
  redactor.redact(copy);
  removeFreeText(copy);
  return copy;
}

/** Removes the annotations and the queries of probes, which a dump of a cluster keeps, but a public page must not. */
function removeFreeText(value: unknown): void {
  for (const item of items(value)) removeFreeText(item);
  if (!isRecord(value)) return;
  const annotations = asRecord(value["annotations"]);
  for (const name of Object.keys(annotations)) if (!keptAnnotation.test(name)) delete annotations[name];
  const httpGet = asRecord(value["httpGet"]);
  if (typeof httpGet["path"] === "string") httpGet["path"] = httpGet["path"].replace(/\?.*/s, "");
  for (const field of Object.values(value)) removeFreeText(field);
}

/** A modelled request has no content, and the path only chooses the rule of an Ingress. */
function withoutContent(traffic: Traffic): Traffic {
  if (!("protocol" in traffic)) return traffic;
  const path = traffic.kind === "ingress" ? traffic.path?.replace(/\?.*/s, "") : undefined;
  return { ...traffic, path, headers: {}, body: undefined, ca: undefined };
}

/** Returns the last part of a path as a name that needs no quotes, such as `app.yaml`. */
function freeFileName(path: string, taken: ReadonlySet<string>): string {
  const stem = path.replace(/.*[\\/]/s, "").replace(/\.(ya?ml|json)$/, "").replace(/[^\w.-]+/g, "-")
    .replace(/^[.-]+|-+$/g, "") || "app";
  for (let number = 1;; number++) {
    const name = `${stem}${number === 1 ? "" : `-${number}`}.yaml`;
    if (!taken.has(name)) return name;
  }
}
