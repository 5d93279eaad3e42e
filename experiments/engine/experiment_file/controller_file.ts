/** Reads the file that describes the user's controller, and the manifests that it names. */
import { dirname } from "node:path";
import { parseIntegerBetween, ValueError } from "../../../base/values/mod.ts";
import {
  ConfigBuilder,
  configErrorOf,
  DocumentError,
  type DocumentNode,
  ignoreField,
  readDocuments,
} from "../../../cluster/compat/config/mod.ts";
import type { Flags } from "../../../cluster/model/mod.ts";
import { readManifests } from "../../../cluster/operations/lifecycle/mod.ts";
import { duration } from "../../../cluster/options/portable.ts";
import { readUserFile, toAbsolutePath, usageError } from "../../../cluster/system/mod.ts";
import { readObjects } from "../../input/mod.ts";
import { parseWaitCondition } from "./wait_condition.ts";
import { readWords } from "./commands.ts";
import { readFields } from "./fields.ts";
import type { ControllerFile } from "./types.ts";

/** `$REPLICA` is one digit, so that it can end the number of a port. */
const replicasMax = 10;
/** An object may cost a controller a dozen requests, and older clients send only 20 a second. */
const defaultPace = { intervalMs: 500, lateMs: 1_000 } as const;

function parsePace(text: string): number {
  const ms = duration(text);
  if (ms < 50 || ms > 60_000) throw new ValueError("Must be from 50ms to 1m.");
  return ms;
}

const controllerFields = {
  replicas: {
    value: "<n>",
    help: "processes that run the command",
    parse: (text: string) => parseIntegerBetween(text, 1, replicasMax),
    default: 1,
  },
} as const satisfies Flags;

const probeFields = {
  create: { value: "<file>", help: "manifest of the object to create", parse: (text: string) => text, required: true },
  until: { value: "<condition>", help: "as for kubectl wait --for", parse: parseWaitCondition, required: true },
  interval: {
    value: "<duration>",
    help: "time between two objects",
    parse: parsePace,
    default: defaultPace.intervalMs,
  },
  late: {
    value: "<duration>",
    help: "an object that takes longer counts as failed",
    parse: parsePace,
    default: defaultPace.lateMs,
  },
} as const satisfies Flags;

/** The paths and the command are relative to the file. @throws CliError that lists each problem with its line */
export async function readControllerFile(file: string): Promise<ControllerFile> {
  const { command, replicas, manifests, probe: { create, until, interval, late } } = fieldsOf(
    await readUserFile(file),
    file,
  );
  const [created, ...surplus] = await readManifests([{ path: create }]);
  if (created === undefined || surplus.length > 0) {
    throw usageError(`${file}: probe.create takes one object, but ${create} has ${created ? "more" : "none"}`, {
      hint: "put what that object needs into manifests",
    });
  }
  const { objects } = manifests.length === 0 ? { objects: [] } : await readObjects(manifests.map((path) => ({ path })));
  return {
    file,
    command,
    directory: toAbsolutePath(dirname(file)),
    replicas,
    objects,
    probe: { object: created.object, until, intervalMs: interval, lateMs: late },
  };
}

function fieldsOf(source: string, file: string) {
  const reader = new ConfigBuilder({});
  reader.directory = dirname(file) === "." ? "" : dirname(file);
  const refusal = (problems: readonly string[]) => configErrorOf(file, { problems }, "docs/experiment-traffic.md");
  let documents: DocumentNode[];
  try {
    documents = readDocuments(source);
  } catch (error) {
    throw error instanceof DocumentError ? refusal([error.message]) : error;
  }
  const [tree, second] = documents;
  if (tree === undefined) throw refusal(["it is empty, and needs command and probe"]);
  if (second !== undefined) reader.refuse(second, "one file is one controller");
  let command: string[] = [];
  let manifests: string[] = [];
  const given = readFields(reader, tree, controllerFields, {
    command: (each) => command = readWords(reader, each),
    manifests: (each) =>
      manifests = reader.items(each).flatMap((item) => reader.value(item, (text) => reader.pathOf(text)) ?? []),
    probe: ignoreField,
  });
  const probeTree = tree.kind === "mapping" ? tree.entries.get("probe") : undefined;
  const probe = probeTree && readFields(reader, probeTree, probeFields);
  if (reader.problems.length > 0) throw refusal(reader.problems);
  if (command.length === 0) reader.refuse(tree, "needs command, such as command: ./manager --leader-elect");
  if (!probe) reader.refuse(tree, "needs probe, such as probe: { create: widget.yaml, until: condition=Ready }");
  if (!given || !probe || reader.problems.length > 0) throw refusal(reader.problems);
  return { command, replicas: given.replicas, manifests, probe: { ...probe, create: reader.pathOf(probe.create) } };
}
