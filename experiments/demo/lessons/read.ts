/** Reads a file of the kind Lesson, and the manifests that it names. */
import { dirname, isAbsolute, join } from "node:path";
import { scriptLimits } from "../../../addons/dashboard/demo_types.ts";
import { applyComponents, pictures, type Translated } from "../../../addons/dashboard/lesson_types.ts";
import {
  between,
  boolean,
  converted,
  list,
  object,
  oneOf,
  parsed,
  type Shape,
  text,
} from "../../../base/validation/shapes.ts";
import { ValueError } from "../../../base/values/mod.ts";
import {
  configErrorOf,
  ConfigReader,
  DocumentError,
  type DocumentNode,
  readDocuments,
} from "../../../cluster/compat/config/mod.ts";
import { duration, parseObjectName } from "../../../cluster/options/portable.ts";
import { experimentFormat } from "../../engine/experiment_file/fields.ts";
import { parseObjectReference } from "../../engine/experiment_file/references.ts";
import { defaultContainerTimes } from "../../engine/limits.ts";
import { readObjects } from "../../input/mod.ts";
import type { TourStep } from "../plan.ts";
import { taskHoldMs } from "./checks.ts";
import { awaitedEvents, isOfState, type LessonCheck, type LessonPart } from "./types.ts";

const verbatim = parsed((given) => given.trim());
const inBothLanguages = converted(object({ en: verbatim }, { zh: verbatim }), ({ en, zh = en }) => ({ en, zh }));
const inOneLanguage = converted(verbatim, (en) => ({ en, zh: en }));
const translated: Shape<Translated> = (tree, reader) =>
  (tree.kind === "mapping" ? inBothLanguages : inOneLanguage)(tree, reader);
const workload = parsed((given) =>
  parseObjectReference(given, "default", ["deployments", "statefulsets", "daemonsets", "pods"])
);

const checkShapes = {
  ready: object({ ready: workload }, {
    replicas: between(1, 1_000),
    all: boolean,
    probed: boolean,
    zones: between(1, 3),
  }),
  answers: object(
    { answers: workload, port: between(1, 65_535) },
    { service: parsed(parseObjectName), path: text, contains: verbatim },
  ),
  // The cast is safe, because these are the table's own keys.
  event: object({ event: oneOf(Object.keys(awaitedEvents) as (keyof typeof awaitedEvents)[]) }, {}),
  reached: object({ reached: oneOf(applyComponents) }, {}),
};

const check: Shape<LessonCheck> = (tree, reader) => {
  const kind = reader.kindOf(tree, ["ready", "answers", "event", "reached"]);
  return kind && checkShapes[kind](tree, reader);
};

const part = converted(
  object(
    { text: translated },
    { run: verbatim, until: list(check), for: parsed(duration), hints: list(translated), reason: translated },
  ),
  ({ until: checks = [], for: holdMs, hints = [], ...rest }): LessonPart => {
    if ((rest.run ?? "").length > scriptLimits.lineLength) {
      throw new ValueError(`run may have ${scriptLimits.lineLength} characters`);
    }
    return { ...rest, hints, checks, holdMs: holdMs ?? (checks.some(isOfState) ? taskHoldMs : 0) };
  },
);

const lesson = object(
  { apiVersion: oneOf([experimentFormat.apiVersion]), kind: text, title: translated, parts: list(part) },
  { picture: oneOf(pictures), application: boolean, manifests: list(text), files: list(text) },
);

/** Returns null for a file of another kind. @throws CliError listing each problem with its line */
export async function readLesson(source: string, file: string): Promise<TourStep | null> {
  const reader = new ConfigReader();
  const [tree, second] = documentsOf(source);
  if (tree === undefined || reader.textOf(tree, "kind") !== "Lesson") return null;
  if (second !== undefined) reader.refuse(second, "one file is one lesson");
  const found = lesson(tree, reader);
  const [first] = found?.parts ?? [];
  if (found !== undefined && first === undefined) reader.refuse(tree, "needs at least one item in parts");
  if (found === undefined || first === undefined || reader.problems.length > 0) {
    throw configErrorOf(file, reader, "docs/lessons.md");
  }
  const { title, parts, picture = "cluster", application = false, manifests = [], files = [] } = found;
  // Each file is read alone, because one may hold another version of an object in another.
  async function objectsOf(paths: readonly string[]) {
    const sources = paths.map((path) => ({ path: isAbsolute(path) ? path : join(dirname(file), path) }));
    return (await Array.fromAsync(sources, (each) => readObjects([each], {}, {}))).flatMap(({ objects }) => objects);
  }
  return {
    title,
    text: first.text,
    picture,
    addOns: [],
    objects: await objectsOf(manifests),
    containers: defaultContainerTimes,
    traffic: [],
    steps: [],
    lesson: { hasApplication: application, offered: await objectsOf(files), files: [], parts },
  };
}

/** The reader of experiments reports a file that is not YAML. */
function documentsOf(source: string): readonly DocumentNode[] {
  try {
    return readDocuments(source);
  } catch (error) {
    if (error instanceof DocumentError) return [];
    throw error;
  }
}
