/** Reads what an experiment runs of the user's own: commands, the targets that they find, and client pods. */
import type { EnvFromSource } from "../../../api/gen/types.ts";
import { baseName } from "../../../base/paths.ts";
import { trimSpaceAndQuotes } from "../../../base/values/mod.ts";
import { type ConfigBuilder, type DocumentNode, ignoreField } from "../../../cluster/compat/config/portable.ts";
import { parseFaultDuration } from "../../../cluster/host/faults/mod.ts";
import type { Flag, Flags } from "../../../cluster/model/mod.ts";
import { parseObjectName } from "../../../cluster/options/portable.ts";
import * as limits from "../limits.ts";
import { namespaceField, readFields } from "./fields.ts";
import { foundName, parseObjectReference, placedResources } from "./references.ts";
import type { ClientPod, ObjectName, UserCommand } from "./types.ts";

const timeout = {
  value: "<duration>",
  help: "the run fails if the command takes longer",
  parse: parseFaultDuration,
  default: limits.stepTimeoutMs,
} as const satisfies Flag;

/** The scalar fields of a command. Its words are in `run`, or in `command` beside `exec`. */
export const commandFields = {
  run: { timeout },
  exec: {
    exec: {
      value: "<pod>",
      help: "run a command in pod/NAME, or in a pod of a workload or Service",
      parse: trimSpaceAndQuotes,
      required: true,
    },
    container: { value: "<name>", help: "container of that pod; by default as for kubectl", parse: trimSpaceAndQuotes },
    namespace: namespaceField,
    timeout,
  },
} as const satisfies Record<string, Flags>;

export const clientPodFields = {
  image: { value: "<image>", help: "image of the client", parse: trimSpaceAndQuotes, required: true },
  grace: {
    value: "<duration>",
    help: "time that the client has after SIGTERM to read back and exit",
    parse: parseFaultDuration,
    default: limits.clientGraceMs,
  },
} as const satisfies Flags;

/** Reads a list of words exactly as they are written. A single text is a script for `sh -c`. */
export function readWords(reader: ConfigBuilder, tree: DocumentNode): string[] {
  if (tree.kind === "scalar" && tree.text.trim() !== "") return ["sh", "-c", tree.text];
  const words = reader.items(tree).map((each) => reader.value(each, (text) => text) ?? "");
  if (!words[0]) reader.refuse(tree, "needs a program and its arguments, such as [sh, check.sh]");
  if (words.some((word) => word.includes("\0"))) reader.refuse(tree, "an argument cannot hold a NUL character");
  return words;
}

/** Reads a mapping of names to texts, which keep their spaces and quotes. */
export function readExactTexts(reader: ConfigBuilder, tree: DocumentNode): Record<string, string> {
  if (tree.kind !== "mapping") return reader.texts(tree);
  return Object.fromEntries([...tree.entries].map(([name, each]) => [name, reader.value(each, (text) => text) ?? ""]));
}

export function readCommand(
  reader: ConfigBuilder,
  item: DocumentNode,
  kind: UserCommand["kind"],
): UserCommand | undefined {
  let command: string[] = [];
  const readOwnWords = (each: DocumentNode) => void (command = readWords(reader, each));
  if (kind === "run") {
    const given = readFields(reader, item, commandFields.run, { run: readOwnWords });
    return given && { kind, command, directory: reader.directory || ".", timeoutMs: given.timeout };
  }
  const given = readFields(reader, item, commandFields.exec, { command: readOwnWords });
  const target = item.kind === "mapping" ? item.entries.get("exec") : undefined;
  if (given === undefined || target === undefined) return undefined;
  if (command.length === 0) return void reader.refuse(item, "needs command, such as command: [redis-cli, ping]");
  const object = reader.value(target, (): ObjectName => {
    const words = given.exec.replace(/^pod-of\//, "");
    return parseObjectReference(words, given.namespace, placedResources);
  });
  return object && { kind, command, object, container: given.container, timeoutMs: given.timeout };
}

/** Reads `targets`, which gives each name of `found/NAME` its command. */
export function readFinders(reader: ConfigBuilder, tree: DocumentNode): Map<string, UserCommand> {
  const finders = new Map<string, UserCommand>();
  if (tree.kind !== "mapping") reader.fields(tree, { "primary: { run: [./primary.sh] }": ignoreField });
  for (const [name, item] of tree.kind === "mapping" ? tree.entries : []) {
    if (!foundName.test(name)) reader.refuse(item, "a target's name has only lower-case letters, digits and hyphens");
    const kind = reader.kindOf(item, ["run", "exec"]);
    const command = kind && readCommand(reader, item, kind);
    if (command !== undefined) finders.set(name, command);
  }
  return finders;
}

const envSourceFields = {
  name: { value: "<name>", help: "name of the Secret or ConfigMap", parse: parseObjectName, required: true },
  optional: { help: "start the client even if it does not exist" },
} as const satisfies Flags;

function readEnvSource(reader: ConfigBuilder, item: DocumentNode): EnvFromSource {
  const source: EnvFromSource = {};
  const kind = reader.kindOf(item, ["secretRef", "configMapRef"]);
  if (kind === undefined) return source;
  reader.fields(item, {
    prefix: (each) => source.prefix = reader.text(each) ?? "",
    [kind]: (each: DocumentNode) => source[kind] = { ...readFields(reader, each, envSourceFields) },
  });
  return source;
}

/** Reads the field `pod` of traffic. The files' contents are left empty, because reading them is asynchronous. */
export function readClientPod(reader: ConfigBuilder, tree: DocumentNode): ClientPod | undefined {
  let command: string[] = [];
  let paths: string[] = [];
  let env: Record<string, string> = {};
  let envFrom: EnvFromSource[] = [];
  let labels: Record<string, string> = {};
  const given = readFields(reader, tree, clientPodFields, {
    command: (each) => command = readWords(reader, each),
    files: (each) =>
      paths = reader.items(each).flatMap((item) => reader.value(item, (text) => reader.pathOf(text)) ?? []),
    env: (each) => env = readExactTexts(reader, each),
    envFrom: (each) => envFrom = reader.items(each).map((item) => readEnvSource(reader, item)),
    labels: (each) => labels = reader.texts(each),
  });
  const files = paths.map((path) => ({ path, name: baseName(path), bytes: new Uint8Array() }));
  const twice = files.find(({ name }, i) => files.findIndex((other) => other.name === name) < i);
  if (twice !== undefined) return void reader.refuse(tree, `has two files with the name ${twice.name}`);
  return given && { image: given.image, command, files, env, envFrom, labels, graceMs: given.grace };
}
