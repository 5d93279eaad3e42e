/** One kubeconfig for a federation: the context `hub`, and a context for each member under its name. */
import { parse, stringify } from "yaml";
import { encodeBase64 } from "../../../base/base64.ts";
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { MemberCredentials } from "../../../federation/mod.ts";
import { writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { dataDirectory, hubContext, memberSpecOf } from "../../directory/mod.ts";
import { kubeconfigText } from "../../host/kubeconfig/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { managedMembersOf } from "./hub_state.ts";
import { listMembers, nameOf, readCredentials, requireMember, withHubClient } from "./members.ts";

interface Context {
  readonly name: string;
  readonly cluster: object;
  readonly user: object;
}

export interface KubeconfigOptions {
  /** Only this member's context. */
  readonly member?: string | undefined;
  readonly onNote: (line: string) => void;
}

export async function federationKubeconfig(
  hub: ClusterSpec,
  { member: only, onNote }: KubeconfigOptions,
  platform: Platform,
): Promise<string> {
  const contexts = await withHubClient(hub, platform, async (client) => {
    const members = await listMembers(client);
    async function contextOf(name: string): Promise<Context> {
      const localSpec = managedMembersOf(hub).includes(name) ? await memberSpecOf(hub.name, name) : null;
      if (localSpec !== null) return await adminContext(name, localSpec);
      return accountContext(name, await readCredentials(client, requireMember(members, name)));
    }
    if (only !== undefined) return [await contextOf(only)];
    const names = members.map(nameOf).filter((name) => name !== hubContext);
    const found = await Promise.all(
      names.map((name) => contextOf(name).catch((error) => void onNote(`${name} is left out. ${errorMessage(error)}`))),
    );
    return [await adminContext(hubContext, hub), ...found.filter((each) => each !== undefined)];
  });
  return stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": only ?? hubContext,
    clusters: contexts.map(({ name, cluster }) => ({ name, cluster })),
    users: contexts.map(({ name, user }) => ({ name, user })),
    contexts: contexts.map(({ name }) => ({ name, context: { cluster: name, user: name } })),
  }, { lineWidth: 0, version: "1.1" });
}

/** Writes the kubeconfig into the hub's directory, readable only by its owner. @returns the path */
export async function writeFederationKubeconfig(
  hub: ClusterSpec,
  options: KubeconfigOptions,
  platform: Platform,
): Promise<string> {
  const file = options.member === undefined ? "federation" : `member-${options.member}`;
  const path = `${dataDirectory(hub.name)}/${file}.kubeconfig`;
  await writeText(platform.disk, path, await federationKubeconfig(hub, options, platform));
  return path;
}

async function adminContext(name: string, spec: ClusterSpec): Promise<Context> {
  const { clusters: [{ cluster }], users: [{ user }] } = parse(await kubeconfigText(spec));
  return { name, cluster, user };
}

function accountContext(name: string, { endpoints: [server], tls, token, overrides }: MemberCredentials): Context {
  const data = (pem: string | undefined) => pem && encodeBase64(utf8(pem));
  const cluster = {
    server,
    "certificate-authority-data": data(tls.ca),
    "insecure-skip-tls-verify": overrides?.skipVerify,
    "proxy-url": overrides?.proxyUrl,
  };
  return {
    name,
    cluster,
    user: { token, "client-certificate-data": data(tls.cert), "client-key-data": data(tls.key) },
  };
}
