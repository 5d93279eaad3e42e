/** Implements `federation logs` and `federation exec` on the member cluster that runs the pod. */
import type { LabelSelector, Pod } from "../../api/gen/types.ts";
import { formatSelector, type Labels, selectorFromLabels, selectorFromObject } from "../../api/labels.ts";
import { errorFromBody } from "../../api/status.ts";
import { must } from "../../base/assert.ts";
import { errorMessage } from "../../base/errors.ts";
import { nullIfNotFound, type Transport } from "../../client/mod.ts";
import { exitCode, notReadyError, usageError } from "../../cluster/system/mod.ts";
import { writeFederationKubeconfig } from "../../cluster/operations/federation/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { type ClusterSpec, isReady } from "../../cluster/model/mod.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import { kubectl } from "../kubectl.ts";
import { print, printFailure, printNote } from "../output.ts";
import { checkSelector, findResource, getJson, pathOf, queryMembers, splitReference, withQuery } from "./resources.ts";

interface PodFlags {
  /** A pod's name, or KIND/NAME. */
  readonly pod: string | undefined;
  readonly selector?: string | undefined;
  readonly namespace: string;
  readonly member: string | undefined;
  readonly container: string | undefined;
}

interface MemberPod {
  readonly member: string;
  readonly transport: Transport;
  readonly name: string;
  readonly pod: Pod;
}

const pods = { apiVersion: "v1", kind: "Pod", plural: "pods", namespaced: true };
const maxFollowedPods = 50;
/** A longer line is printed in pieces. */
const maxLineLength = 1024 * 1024;

/** Finds the matching pods in all members. @throws CliError if there are none */
async function findPods(
  hub: ClusterSpec,
  { pod: reference, selector, namespace, member }: PodFlags,
): Promise<Disposable & { found: MemberPod[]; isComplete: boolean }> {
  const [word = "", name] = reference === undefined
    ? []
    : splitReference(reference.includes("/") ? reference : `pod/${reference}`);
  async function podsIn(transport: Transport): Promise<Pod[]> {
    const select = async (labelSelector: string | undefined) =>
      (await getJson<{ items: Pod[] }>(transport, withQuery(pathOf(pods, namespace), { labelSelector }))).items;
    if (name === undefined) return await select(selector);
    const resource = await findResource(transport, word);
    const object = resource && await getJson<Pod>(transport, pathOf(resource, namespace, name)).catch(nullIfNotFound);
    if (object === null) return [];
    if (object.kind === "Pod") return [object];
    const podSelector = podSelectorOf(object);
    return podSelector === "" ? [] : await select(podSelector);
  }
  const memberResults = await queryMembers({ hub, member }, cliPlatform(), podsIn);
  const found = memberResults.answers.flatMap(({ value, ...place }) =>
    value.map((pod) => ({ ...place, pod, name: pod.metadata?.name ?? "" }))
  );
  if (found.length > 0) return { ...memberResults, found };
  memberResults[Symbol.dispose]();
  throw notReadyError(`No member that answered has a pod for ${reference ?? selector} in namespace ${namespace}`);
}

/** A Service and a ReplicationController have plain labels, and other workloads a LabelSelector. */
function podSelectorOf({ kind, spec }: { readonly kind?: string; readonly spec?: object }): string {
  const rawSelector = spec !== undefined && "selector" in spec ? spec.selector : undefined;
  const isPlain = kind === "Service" || kind === "ReplicationController";
  const selector = isPlain
    ? selectorFromLabels(rawSelector as Labels)
    : selectorFromObject(rawSelector as LabelSelector);
  return formatSelector(selector ?? []);
}

/** Implements `cluster federation logs`. With several pods, each line is prefixed with its member and pod. */
export async function logs(
  hub: ClusterSpec,
  flags: PodFlags & { readonly follow: boolean; readonly tail: number | undefined },
): Promise<number> {
  const { namespace, follow, tail: tailLines } = flags;
  if ((flags.pod === undefined) === (flags.selector === undefined)) throw usageError("Give either a pod or --selector");
  checkSelector(flags.selector);
  using selected = await findPods(hub, flags);
  const { found } = selected;
  if (follow && found.length > maxFollowedPods) {
    throw usageError(`Cannot follow ${found.length} pods: the limit is ${maxFollowedPods}`, { hint: "try --member" });
  }
  const printed = await mapLimit(found, follow ? maxFollowedPods : 1, async ({ member, transport, name, pod }) => {
    const container = flags.container ?? pod.metadata?.annotations?.["kubectl.kubernetes.io/default-container"] ??
      pod.spec?.containers[0]?.name;
    const path = withQuery(`${pathOf(pods, namespace, name)}/log`, { container, follow, tailLines });
    try {
      const response = await transport(path, { method: "GET", headers: {}, stream: true });
      if (!response.ok) throw errorFromBody(response.status, await response.json().catch(() => null));
      await printLines(response, found.length === 1 ? "" : `[${member}/${name}] `);
      return true;
    } catch (error) {
      printFailure(`${member}/${name}: ${errorMessage(error)}`);
      return false;
    }
  });
  return !printed.every(Boolean) ? exitCode.failed : selected.isComplete ? exitCode.ok : exitCode.notReady;
}

async function printLines({ body }: Response, prefix: string): Promise<void> {
  let rest = "";
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const lines = (rest + text).split(/\r?\n/);
    rest = (lines.at(-1)?.length ?? 0) > maxLineLength ? "" : lines.pop() ?? "";
    if (lines.length > 0) print(lines.map((line) => prefix + line).join("\n"));
  }
  if (rest !== "") print(prefix + rest);
}

/** Implements `cluster federation exec`. Given a workload, it picks a Ready pod, as kubectl does. */
export async function exec(
  hub: ClusterSpec,
  flags: PodFlags & { readonly command: readonly string[]; readonly stdin: boolean; readonly tty: boolean },
): Promise<number> {
  using selected = await findPods(hub, flags);
  const { found } = selected;
  const isNamed = !flags.pod?.includes("/") || /^(po|pods?)\//i.test(flags.pod);
  if (isNamed && found.length > 1) {
    throw usageError(`Several members have ${flags.pod}`, {
      hint: `choose one with --member: ${found.map(({ member }) => member).join(", ")}`,
    });
  }
  const ready = found.find(({ pod }) => isReady(pod) && !pod.metadata?.deletionTimestamp);
  const { member, name } = must(ready ?? found[0], "there is a pod");
  if (!isNamed) printNote(`in ${member}/${name}`);
  const kubeconfig = await writeFederationKubeconfig(hub, { member, onNote: printNote }, cliPlatform());
  return await kubectl(hub, [
    ...[`--kubeconfig=${kubeconfig}`, `--namespace=${flags.namespace}`, "exec", `pod/${name}`],
    ...[`--stdin=${flags.stdin}`, `--tty=${flags.tty}`, `--container=${flags.container ?? ""}`],
    ...["--", ...flags.command],
  ]);
}
