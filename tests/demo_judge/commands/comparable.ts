/** Removes from results what differs from run to run, and the differences that docs/demo-terminal.md names. */
import { asRecord, getPath, sortKeys } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  configMaps,
  cronJobs,
  deployments,
  horizontalPodAutoscalers,
  ingresses,
  jobs,
  pods,
  resourceQuotas,
  roleBindings,
  roles,
  secrets,
  serviceAccounts,
  services,
} from "../../../api/resources.ts";
import { createRestClient } from "../../../client/rest.ts";
import type { TestConsole } from "../../../experiments/demo/console/testing.ts";
import type { Subject } from "../../../experiments/engine/subjects/subject.ts";

export interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The console may answer a mistake with this, in place of kubectl's own error. */
export const refusal = /not modelled|unable to match a printer|is not available in this console/;

const comparedKinds = [
  pods,
  deployments,
  services,
  configMaps,
  roleBindings,
  roles,
  secrets,
  jobs,
  cronJobs,
  serviceAccounts,
  resourceQuotas,
  ingresses,
  horizontalPodAutoscalers,
];
const uids = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;

/** @param isSeparate whether each program had its own copy of the objects */
export function comparableResult(line: string, { code, stdout, stderr }: Result, isSeparate: boolean): string {
  // kubectl prints an object that it has generated or edited in the order of its Go struct.
  const sorted = isSeparate
    ? stdout.replace(/^\{\n.*?^\}/gms, (json) => JSON.stringify(sortKeys(JSON.parse(json)), null, 4))
    : stdout;
  const out = comparableText(line, sorted, isSeparate);
  const error = comparableText(line, withoutAdvice(stderr), isSeparate);
  return `exit ${code}\n${out}\nstderr:\n${error.trimEnd()}\n`;
}

function comparableText(line: string, text: string, isSeparate: boolean): string {
  const stable = (isSeparate ? withoutIdentity(text) : text)
    .replace(/(?<=^| {2})(\d+[ms])+( \(x\d+ over \w+\))?( {2,}|$)/gm, "AGE  ")
    .replace(/deleted from \S+ namespace/g, "deleted")
    .replace(/ +$/gm, "")
    // kubectl leaves the order of events within one second open.
    .replace(/(^( {2}|AGE +)(Normal|Warning) .*\n)+/gm, (block) => `${sortedLines(block)}\n`);
  if (line.startsWith("explain")) {
    return stable.replace(/^(DESCRIPTION:| {4}[^\t\n]*|\(The descriptions .*|)\n/gm, "");
  }
  // These are in the random order of a Go map, and a drain's attempts vary in number.
  if (/^(label|annotate) .*--list/.test(line)) return sortedLines(stable);
  return line.startsWith("drain") ? [...new Set(stable.split(/^Warning: |[,;] |[[\]\n]/m))].sort().join("\n") : stable;
}

function sortedLines(text: string): string {
  return text.split("\n").filter(Boolean).sort().join("\n");
}

function withoutAdvice(stderr: string): string {
  return stderr
    .replace(/^[WI]\d{4} .*?\] /gm, "")
    .replace(/^Error: /, "error: ")
    // In a list of timeouts, kubectl words those differently that come after its deadline.
    .replace(/^(client rate limiter Wait|timed out waiting for the condition on) .*/gm, "TIMEOUT")
    .replace(/(Did you mean this\?\n)(\t.*\n)+/, "$1$2")
    // kubectl 1.35 hides this error behind that of its second attempt with autoscaling/v1.
    .replace(
      /^(error: failed to create autoscaling\/v2 HPA|.*\(AlreadyExists\): horizontalpodautoscalers).*/m,
      "EXISTS",
    )
    .replaceAll("cannot delete cannot delete", "cannot delete")
    .replace(/^(The files here are|The use of CPU) .*\n/m, "")
    .replace(/error executing jsonpath .*?Error executing template: (.*?)\. Printing more.*/s, "$1");
}

function withoutIdentity(text: string): string {
  return text.replace(/judge-\d+-\d+-(real|ours)/g, "NAMESPACE").replace(uids, "UID")
    .replace(/(agent|my-app|kube-api-access)-\w{5}\b/g, "$1-X")
    .replace(/\d{4}-\d\d-\d\dT[\d:]+Z/g, "TIME")
    // kubectl saves a generated object in the order of its Go struct, and without empty annotations.
    .replace(
      /\{.*ServiceAccount.*\}/g,
      (saved) => saved.match(/[\w-]+/g)?.filter((word) => word !== "annotations").sort().join() ?? "",
    )
    .replace(/127(\.\d+){3}/g, "IP")
    .replace(/((?:resourceVersion|nodePort|nodeName)"?: ).*/g, "$1X")
    // Controllers and kubelets write a stored object's status and revision at their own pace.
    .replace(
      /^status:\n(?=( .*\n)* {2}conditions:)( .*\n)+|^ {4}"status": \{\n(?=( {5}.*\n)* {8}"conditions":)( {5}.*\n)+/gm,
      "",
    )
    .replace(/(deployment.kubernetes.io\/revision"?: )"\d+"/g, "$1X");
}

/** Returns what the commands have written into the objects. */
function comparableObjects(objects: readonly KubeObject[]): string {
  const written = objects.filter(({ metadata }) => (metadata?.ownerReferences?.[0]?.kind ?? "CronJob") === "CronJob")
    .map((object) => {
      const { status: _status, ...rest } = asRecord(object);
      const { "deployment.kubernetes.io/revision": _revision, ...annotations } = object.metadata?.annotations ?? {};
      const { nodeName: _node, ...spec } = asRecord(getPath(object, "spec"));
      return { ...rest, spec, metadata: { name: object.metadata?.name, labels: object.metadata?.labels, annotations } };
    });
  return withoutIdentity(JSON.stringify(sortKeys(written), null, 1));
}

export async function comparableObjectsIn({ transport }: Subject, namespace: string): Promise<string> {
  const client = createRestClient(transport, { encoding: "json", userAgent: "judge" });
  const lists = await Promise.all(comparedKinds.map((info) => client.list(info, { namespace })));
  return comparableObjects(lists.flatMap(({ items }) => items));
}

export async function resultIn({ terminal }: TestConsole, line: string): Promise<Result> {
  const texts = { stdout: "", stderr: "" };
  const code = await terminal.run(`kubectl ${line}`, {
    signal: new AbortController().signal,
    write: (text, stream) => texts[stream] += text,
  });
  return { code, ...texts };
}
