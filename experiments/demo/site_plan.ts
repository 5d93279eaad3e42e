/** Turns a plan into one that may be published: it holds no value that may be a password, and no path of this machine. */
import { basename, extname, resolve } from "node:path";
import { encodeYaml } from "../../api/codec/yaml.ts";
import { asRecord } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import type { Step, Traffic } from "../engine/experiment_file/types.ts";
import { Redactor } from "../input/redact.ts";
import type { DemoPlan, SitePlan, TourStep } from "./plan.ts";

/** @param publicTextOf returns the text of a file that is published as it is */
export function sitePlanOf(
  plan: DemoPlan & Pick<SitePlan, "course">,
  publicTextOf: (path: string) => string | undefined,
): Omit<SitePlan, "survey"> {
  const redactor = new Redactor();
  /** The name in the site of each path. */
  const sharedNames = new Map<string, string>();
  const sharedFiles = new Map<string, string>();

  function publish(objects: readonly ManifestObject[], files = sharedFiles, names = sharedNames): ManifestObject[] {
    const all = objects.map(({ object, file }) => {
      const path = resolve(file);
      const text = publicTextOf(path);
      const name = names.getOrInsertComputed(
        path,
        () => freeFileName(names === sharedNames ? plainNameOf(file) : basename(path), new Set(names.values())),
      );
      if (text !== undefined) files.set(name, text);
      return { object: text === undefined ? redacted(object, redactor) : object, file: name };
    });
    for (const [name, own] of Map.groupBy(all, ({ file }) => file)) {
      if (!files.has(name)) files.set(name, own.map(({ object }) => encodeYaml(object)).join("---\n"));
    }
    return all;
  }

  function publishStep(step: Step): Step {
    if (step.kind !== "apply") return step;
    const objects = publish(step.objects);
    const path = objects[0]?.file ?? "";
    return { kind: "apply", line: step.line, text: `apply ${path}`, path, objects, assumptions: [] };
  }

  function publishTourStep(step: TourStep): TourStep {
    if (step.lesson === undefined) {
      const objects = publish(step.objects);
      return { ...step, objects, traffic: step.traffic.map(withoutContent), steps: step.steps.map(publishStep) };
    }
    const files = new Map<string, string>();
    // A lesson's text names its files, so they keep their names unless the application has taken them.
    const names = new Map(step.lesson.hasApplication ? sharedNames : []);
    const objects = publish(step.objects, files, names);
    publish(step.lesson.offered, files, names);
    return { ...step, objects, lesson: { ...step.lesson, offered: [], files: [...files] } };
  }

  const objects = publish(plan.objects);
  const steps = plan.steps.map(publishTourStep);
  const course = plan.course.map(publishTourStep);
  return { ...plan, objects, traffic: plan.traffic.map(withoutContent), steps, course, files: [...sharedFiles] };
}

function redacted(object: KubeObject, redactor: Redactor): KubeObject {
  const copy = redactor.published(object);
  delete asRecord(copy)["status"];
  return copy;
}

/** A modelled request has no content, and the path only chooses the rule of an Ingress. */
function withoutContent(traffic: Traffic): Traffic {
  if (!("protocol" in traffic)) return traffic;
  const path = traffic.kind === "ingress" ? traffic.path?.replace(/\?.*/s, "") : undefined;
  return { ...traffic, path, headers: {}, body: undefined, ca: undefined };
}

/** Returns the last part of a path as a name that needs no quotes, such as `app.yaml`. */
function plainNameOf(path: string): string {
  const stem = path.replace(/.*[\\/]/s, "").replace(/\.(ya?ml|json)$/, "").replace(/[^\w.-]+/g, "-")
    .replace(/^[.-]+|-+$/g, "") || "app";
  return `${stem}.yaml`;
}

function freeFileName(wanted: string, taken: ReadonlySet<string>): string {
  const extension = extname(wanted);
  const stem = basename(wanted, extension);
  for (let number = 1;; number++) {
    const name = `${stem}${number === 1 ? "" : `-${number}`}${extension}`;
    if (!taken.has(name)) return name;
  }
}
