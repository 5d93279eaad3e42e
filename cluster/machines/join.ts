import type { ConfigMap } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { configMaps } from "../../api/resources.ts";
import { ApiError, createRestClient, createTransport } from "../../client/mod.ts";
import type { RestClient } from "../../client/types.ts";
import { callHttps } from "../../platform/deno/mod.ts";
import type { Platform, TlsIdentity } from "../../platform/mod.ts";
import { adminTls } from "../api_access.ts";
import { chooseRuntime, type RuntimeChoice } from "../choose_runtime.ts";
import { failedError, usageError } from "../errors.ts";
import { layout } from "../home.ts";
import { withBestProxyMode } from "../network/proxy_mode.ts";
import { readUsedCidrs } from "../network/pod_network.ts";
import { clusterCidr } from "../model/addresses.ts";
import type { Claims } from "../lifecycle/provision.ts";
import { overlap } from "../network/ranges.ts";
import { claimGivenSlice, pickPort } from "../network/slices.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { writeSpec } from "../spec_file.ts";
import { discoverAuthority, type JoinTarget, unknownToken } from "./discovery.ts";
import { announceLeaving, awaitRange, makeNode, requireFreeName, workerNumberOf } from "./node.ts";
import { tokenText } from "./token.ts";
import { joinConfig, joinedSpec, type SharedSpec } from "./join_objects.ts";

export interface JoinRequest extends JoinTarget {
  /** Of the cluster, on this machine. */
  readonly name: string;
  readonly nodeName: string;
}

const farewellMs = 5_000;

/**
 * Makes this machine a worker's: certificates by request, a range for its pods, and a directory from which the worker's
 * processes are started like any cluster's. @throws {CliError}
 */
export async function provisionJoined(request: JoinRequest, claims: Claims, platform: Platform): Promise<ClusterSpec> {
  const { name, nodeName, server, token } = request;
  checkNodeName(nodeName);
  const { hasNftables } = await requireIsolation();
  const ca = await discoverAuthority(request, { ...platform, callHttps });
  const dial = (tls: Partial<TlsIdentity>, bearer?: string): RestClient => {
    const proof = bearer === undefined ? {} : { token: bearer };
    const transport = createTransport({ endpoints: [`https://${server}`], tls, ...proof }, platform);
    return createRestClient(transport, { encoding: "json", userAgent: "sauropod-join" });
  };
  const guest = dial({ ca }, tokenText(token));
  const shared = await readSharedSpec(guest, request);
  await requireFreeName(guest, nodeName);

  const directory = await claims.directory();
  const wanted = [clusterCidr(shared), ...shared.serviceCidr === undefined ? [] : [shared.serviceCidr]];
  const other = (await readUsedCidrs()).find((used) => wanted.some((each) => overlap(each, used))) ?? null;
  claims.hold(await claimGivenSlice(name, shared.slice, () => other, wanted.join(" and ")));
  const pki = `${directory}/${layout.pki}`;
  await Deno.mkdir(pki, { mode: 0o700 });
  const write = (file: string, text: string) => Deno.writeTextFile(`${pki}/${file}`, text, { mode: 0o600 });
  // Loaded here: no other verb needs to ask for certificates.
  const { requestCertificate } = await import("./certificates.ts");
  const own = await requestCertificate(guest, { node: nodeName, purpose: "client" }, platform);
  // Its proxy has no other identity.
  for (const file of [nodeName, "proxy"]) {
    await write(`${file}.crt`, own.cert);
    await write(`${file}.key`, own.key);
  }
  await write("ca.crt", ca);
  const client = dial({ ca, ...own });
  await makeNode(client, { name: nodeName, address: await ownAddress(server) }, platform.timers);
  let number: number;
  try {
    const podCidr = await awaitRange(client, nodeName, platform);
    number = workerNumberOf(podCidr);
    const addresses = [podCidr.replace(/0\/24$/, "1")];
    const serving = await requestCertificate(client, { node: nodeName, purpose: "server", addresses }, platform);
    await write(`${nodeName}-serving.crt`, serving.cert);
    await write(`${nodeName}-serving.key`, serving.key);
  } catch (error) {
    // Else the next try would find its own name taken.
    await announceLeaving(client, nodeName).catch(() => {});
    throw error;
  }
  const spec = joinedSpec(shared, { name, port: pickPort(undefined), joined: { node: nodeName, number, server } });
  await writeSpec(directory, spec);
  return await withBestProxyMode(spec, hasNftables);
}

function checkNodeName(name: string): void {
  if (/^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/.test(name)) return;
  throw usageError(`Invalid node name "${name}": use lower-case letters, digits, dashes and dots`, {
    hint: "choose one with --node-name",
  });
}

async function requireIsolation(): Promise<RuntimeChoice> {
  const choice = await chooseRuntime("container");
  const { obstacles, isRootless } = choice;
  if (obstacles.length > 0) throw failedError(`Containers cannot be isolated here. ${obstacles.join(". ")}`);
  if (isRootless) {
    throw failedError("Only root can set up a pod network that other machines can reach", { hint: "use sudo" });
  }
  return choice;
}

async function readSharedSpec(guest: RestClient, { server, token }: JoinRequest): Promise<SharedSpec> {
  try {
    const { data } = await guest.get<ConfigMap & KubeObject>(configMaps, joinConfig.name, joinConfig.namespace);
    return JSON.parse(data?.["cluster"] ?? ""); // written by the same program on the cluster's machine
  } catch (cause) {
    if (cause instanceof ApiError && cause.code === 401) throw unknownToken(token);
    const hint = "there, deno task cluster token create prepares it";
    throw failedError(`The cluster at ${server} does not say how to join it`, { hint, cause });
  }
}

/** By which this machine speaks to the cluster's. */
async function ownAddress(server: string): Promise<string> {
  const [hostname = "", port = ""] = server.split(":");
  using connection = await Deno.connect({ hostname, port: Number(port) });
  return (connection.localAddr as Deno.NetAddr).hostname; // a TCP connection's address
}

/** Tells the cluster that this machine will not come back. @returns what to do where it cannot be told; null: it knows */
export async function deregisterNode(spec: ClusterSpec, platform: Platform): Promise<string | null> {
  if (spec.joined === undefined) return null;
  const { node, server } = spec.joined;
  try {
    const tls = adminTls(spec);
    const endpoints = [`https://${server}`];
    const transport = createTransport({ endpoints, tls, requestTimeoutMs: farewellMs }, platform);
    const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-join" });
    await announceLeaving(client, node);
    return null;
  } catch {
    return `The cluster at ${server} could not be notified. On its machine, run: kubectl delete node ${node}`;
  }
}
