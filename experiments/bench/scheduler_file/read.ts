/** Reads the file of `--scheduler-file`, and finds its mistakes before any cluster starts. */
import { dirname, resolve } from "node:path";
import process from "node:process";
import { decodeTyped, TypeMismatchError } from "../../../api/codec/mod.ts";
import { parseYaml, YamlSyntaxError } from "../../../api/codec/yaml.ts";
import { isRecord } from "../../../api/json_value.ts";
import { PatchError } from "../../../api/patch/errors.ts";
import { pods } from "../../../api/resources.ts";
import { treeOfValue } from "../../../base/validation/document.ts";
import { ConfigReader } from "../../../base/validation/reader.ts";
import * as shape from "../../../base/validation/shapes.ts";
import { parseDurationMs, parseObjectName, ValueError } from "../../../base/values/mod.ts";
import { resolveVersionSettings } from "../../../cluster/options/mod.ts";
import { readUserFile, usageError } from "../../../cluster/system/mod.ts";
import { defaultNode } from "../../objects/shapes.ts";
import { benchmarkPod } from "../input/workload.ts";
import * as limits from "../limits.ts";
import { installationOf } from "./installation.ts";
import { Scopes } from "./scopes.ts";
import { render, renderList, variablesIn } from "./template.ts";
import { certificateFiles, type SchedulerFile } from "./types.ts";

const ownVariables = ["KUBECONFIG", "RUN_DIR", "FILE_DIR"];

function isObjectTemplate(value: unknown): boolean {
  return isRecord(value) && isRecord(value.metadata) &&
    [value.apiVersion, value.kind, value.metadata.name].every((each) => typeof each === "string");
}

function parsedBy<T>(parse: (text: string) => T): shape.Shape<T> {
  return shape.converted(scalar, (text) => {
    try {
      return parse(text);
    } catch (cause) {
      throw cause instanceof ValueError ? new ValueError(`is invalid. ${cause.message}`) : cause;
    }
  });
}

const scalar = shape.converted(shape.satisfying("a single value", (value) => typeof value !== "object"), String);
const objectWords = "an object with apiVersion, kind and metadata.name";
const objects = shape.list(shape.satisfying(objectWords, isObjectTemplate));
const duration = parsedBy(parseDurationMs);

const fileShape = shape.object({
  name: shape.satisfying<string>("a text", (value) => typeof value === "string" && value !== ""),
}, {
  schedulerName: parsedBy(parseObjectName),
  builtInScheduler: shape.boolean,
  namespacePerUser: shape.boolean,
  plainPods: shape.boolean,
  metrics: shape.text,
  kubernetesVersion: scalar,
  featureGates: shape.list(shape.text),
  period: duration,
  startTimeout: duration,
  stallTimeout: duration,
  variables: shape.map(shape.nullable(scalar)),
  ports: shape.list(shape.text),
  files: shape.map(shape.satisfying("a text or a document", (value) => value !== null)),
  install: shape.list(
    shape.satisfying(`a path, or ${objectWords}`, (value) => typeof value === "string" || isObjectTemplate(value)),
  ),
  webhooks: shape.map(shape.text),
  commands: shape.map(scalar),
  setup: objects,
  queue: objects,
  job: objects,
  pod: shape.object({}, {
    metadata: shape.satisfying("an object", isRecord),
    spec: shape.satisfying("an object", isRecord),
  }),
  admitted: shape.object(
    { apiVersion: shape.text, kind: shape.text, field: shape.text, values: shape.list(scalar) },
    {},
  ),
});

/** @param notes receives what the installation leaves out @throws CliError */
export async function readSchedulerFile(path: string, notes: string[]): Promise<SchedulerFile> {
  try {
    const file = parseSchedulerFile(await readUserFile(path), { path, environment: process.env });
    resolveVersionSettings(file, (line) => notes.push(line));
    const { leftOut } = await installationOf(file, sampleVariables(file), "");
    if (leftOut.length > 0) {
      notes.push(`${file.name} is installed without ${leftOut.join(", ")}, since only its commands run.`);
    }
    return file;
  } catch (cause) {
    if (!(cause instanceof ValueError || cause instanceof YamlSyntaxError)) throw cause;
    throw usageError(`Cannot use ${path}: ${cause.message}`, {
      cause,
      hint: "docs/job-schedulers.md describes the file",
    });
  }
}

/** @throws ValueError or YamlSyntaxError */
export function parseSchedulerFile(
  text: string,
  { path, environment }: { readonly path: string; readonly environment: Readonly<Record<string, string | undefined>> },
): SchedulerFile {
  const { value, duplicates } = parseYaml(text);
  if (isRecord(value) && value.kind === "KubeSchedulerConfiguration") {
    throw new ValueError("it is a KubeSchedulerConfiguration, which --scheduler-config takes");
  }
  const reader = new ConfigReader();
  const given = fileShape(treeOfValue(value), reader);
  if (given === undefined || duplicates.length > 0) {
    throw new ValueError([...duplicates, ...reader.problems].join("; "));
  }
  const { period, startTimeout, stallTimeout, variables: defaults = new Map<string, string | null>(), ...fields } =
    given;
  const unset = [...defaults].filter(([name, fallback]) => fallback === null && !environment[name]).map(([name]) =>
    name
  );
  if (unset.length > 0) throw new ValueError(`the environment must set ${unset.join(" and ")}`);
  const used = variablesIn(given.job);
  const podTemplates = (["job.template", "task.template"] as const).filter((name) => used.includes(name));
  if (podTemplates.length > 1) {
    throw new ValueError("job uses both $(job.template) and $(task.template), which would double its pods");
  }
  const forJobs = (["webhooks", "setup", "queue", "pod", "admitted", "namespacePerUser"] as const)
    .find((name) => given[name]);
  if (given.plainPods && forJobs !== undefined) {
    throw new ValueError(`plainPods goes without ${forJobs}, which applies only to jobs`);
  }
  const file: SchedulerFile = {
    path,
    directory: dirname(resolve(path)),
    schedulerName: "default-scheduler",
    builtInScheduler: false,
    namespacePerUser: false,
    plainPods: false,
    featureGates: [],
    ports: [],
    files: new Map(),
    install: [],
    webhooks: new Map(),
    commands: new Map(),
    setup: [],
    queue: [],
    job: [],
    pod: {},
    ...fields,
    periodMs: period,
    startTimeoutMs: startTimeout ?? limits.schedulerStartMs,
    stallTimeoutMs: stallTimeout ?? limits.stalledMs,
    variables: Object.fromEntries([...defaults].map(([name, fallback]) => [name, environment[name] || fallback || ""])),
    podTemplate: podTemplates[0],
  };
  checkNames(file);
  try {
    checkTemplates(file);
  } catch (cause) {
    throw cause instanceof PatchError || cause instanceof TypeMismatchError
      ? new ValueError(`pod: ${cause.message}`)
      : cause;
  }
  return file;
}

function checkNames({ variables, ports, files, commands, webhooks, metrics, builtInScheduler }: SchedulerFile): void {
  if (commands.size === 0 && !builtInScheduler) throw new ValueError("it needs commands, or builtInScheduler: true");
  if (ports.length > limits.maxSchedulerPorts) throw new ValueError(`it has over ${limits.maxSchedulerPorts} ports`);
  const names = new Set(ownVariables);
  for (const name of [...Object.keys(variables), ...ports]) {
    if (!/^[A-Za-z_]\w*$/.test(name)) {
      throw new ValueError(`${name} is no name for a variable or a port, such as MY_PORT`);
    }
    if (names.has(name)) throw new ValueError(`the variable ${name} is defined already`);
    names.add(name);
  }
  for (const name of [...files.keys(), ...commands.keys()]) {
    if (!/^\w[\w.-]{0,99}$/.test(name)) {
      throw new ValueError(`${name} is no name for a file or a command: use letters, digits, dots and hyphens`);
    }
  }
  const taken = Object.values(certificateFiles).find((name) => files.has(name));
  if (taken !== undefined) throw new ValueError(`files.${taken}: the webhooks' certificate has that name`);
  for (const [service, port] of webhooks) {
    if (!ports.includes(port)) throw new ValueError(`webhooks.${service}: ${port} is not among the names under ports`);
  }
  if (metrics !== undefined && !ports.includes(metrics)) {
    throw new ValueError(`metrics: ${metrics} is not among the names under ports`);
  }
  for (const [command, script] of commands) {
    const name = variablesIn(script).find((each) => names.has(each));
    if (name !== undefined) {
      throw new ValueError(`commands.${command} runs in a shell, so write "$${name}" for $(${name})`);
    }
  }
}

function sampleVariables({ variables, ports, directory }: SchedulerFile): Record<string, string | number> {
  return {
    ...variables,
    ...Object.fromEntries(ownVariables.map((name) => [name, name])),
    ...Object.fromEntries(ports.map((name) => [name, 1])),
    FILE_DIR: directory,
  };
}

function checkTemplates(file: SchedulerFile): void {
  const scopes = new Scopes(file, sampleVariables(file), { nodes: [defaultNode], residents: [], users: [""] });
  const job = { name: "job", user: "", namespace: "bench", group: null, minimum: 1, pods: new Map() };
  for (const [name, content] of file.files) render(content, scopes.cluster, `files.${name}`);
  renderList(file.setup, scopes.cluster, "setup");
  renderList(file.queue, scopes.ofQueue(job), "queue");
  const { scope, templateOf } = scopes.ofJob({ ...job, job, pods: [benchmarkPod()] }, (pod) => pod);
  renderList(file.job, scope, "job");
  const { unknownFields } = decodeTyped(templateOf(benchmarkPod()), pods.type);
  if (unknownFields.length > 0) throw new ValueError(`pod: ${unknownFields.join(", ")}`);
  const shared = file.job.findIndex((each) =>
    isRecord(each) && isRecord(each.metadata) && !variablesIn(each.metadata.name).includes("job.name")
  );
  if (shared >= 0) {
    throw new ValueError(`job[${shared}].metadata.name needs $(job.name), or all jobs would be one object`);
  }
}
