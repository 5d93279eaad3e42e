import type { TransportOptions } from "../../client/mod.ts";
import { CredentialPluginError, KubeconfigError, openKubeconfig } from "../../client/read_kubeconfig.ts";
import { failedError, usageError } from "../../cluster/errors.ts";
import { ownMembersOf } from "../../cluster/federation/hub_state.ts";
import { federationKubeconfig, writeFederationKubeconfig } from "../../cluster/federation/kubeconfig.ts";
import { joinMember, leaveMember } from "../../cluster/federation/membership.ts";
import { clusterNameOf } from "../../cluster/federation/names.ts";
import { toolPlatform } from "../../cluster/lifecycle/lifecycle.ts";
import type { ClusterSpec } from "../../cluster/model/spec.ts";
import { readUserFileIfPresent } from "../../cluster/user_file.ts";
import { kubeconfigHost } from "../../platform/node/mod.ts";
import { note, ok, print } from "../output.ts";

interface JoinFlags {
  readonly member: string;
  readonly kubeconfig: string;
  readonly context: string | undefined;
  readonly zone: readonly string[] | undefined;
  readonly region: string | undefined;
  readonly provider: string | undefined;
  readonly label: Readonly<Record<string, string>> | undefined;
  readonly wait: number;
}

/** `cluster federation join` */
export async function join(hub: ClusterSpec, flags: JoinFlags): Promise<void> {
  const { member: name, zone: zones, region, provider, label: labels, wait } = flags;
  const access = await readAccess(flags.kubeconfig, flags.context);
  const expiresAt = await joinMember(hub, { name, access, zones, region, provider, labels }, wait, toolPlatform());
  ok(`${name} is a member, and Ready`);
  if (expiresAt === undefined) return;
  note(`No controller of ${name} fills token Secrets, so the hub has a token that expires at ${expiresAt}`);
  note("Repeat this command to renew it");
}

async function readAccess(path: string, context: string | undefined): Promise<TransportOptions> {
  const host = { ...kubeconfigHost, readFile: readUserFileIfPresent };
  const access = await openKubeconfig(host, { paths: [path], ...context === undefined ? {} : { context } })
    .catch((error) => {
      if (error instanceof CredentialPluginError) throw failedError(error.message);
      throw error instanceof KubeconfigError ? usageError(error.message, { hint: error.hint }) : error;
    });
  const [server = ""] = access.endpoints;
  if (URL.parse(server)?.protocol !== "https:") {
    throw usageError(`The server of ${path} is not an https:// URL, so the hub's token would travel in the clear`);
  }
  if (access.overrides?.serverName) throw usageError(`A member cannot have tls-server-name, which ${path} uses`);
  return access;
}

/** `cluster federation leave` */
export async function leave(hub: ClusterSpec, member: string, waitMs: number): Promise<void> {
  const problem = await leaveMember(hub, member, waitMs, toolPlatform());
  ok(`${member} has left; the objects in it stay`);
  if (problem !== null) note(problem);
  if (!ownMembersOf(hub).includes(member)) return;
  const name = clusterNameOf(hub.name, member);
  note(`deno task cluster down --name ${name} deletes the cluster, and so does federation down`);
}

/** `cluster federation kubeconfig` */
export async function kubeconfig(
  hub: ClusterSpec,
  { path, member }: { readonly path: boolean; readonly member: string | undefined },
): Promise<void> {
  const make = path ? writeFederationKubeconfig : federationKubeconfig;
  print((await make(hub, { member, onNote: note }, toolPlatform())).trimEnd());
}
