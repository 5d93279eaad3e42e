import { omitUndefined } from "../../base/objects.ts";
import type { TransportOptions } from "../../client/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import {
  federationKubeconfig,
  managedMembersOf,
  registerMember,
  unregisterMember,
  writeFederationKubeconfig,
} from "../../cluster/operations/federation/mod.ts";
import { memberSpecOf } from "../../cluster/directory/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { ok, print, printNote } from "../output.ts";
import { openUserContext } from "../user_context.ts";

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

export async function join(hub: ClusterSpec, flags: JoinFlags): Promise<void> {
  const { member: name, zone: zones, region, provider, label: labels, wait } = flags;
  const platform = cliPlatform();
  const access = await readAccess(flags.kubeconfig, flags.context, platform);
  const expiresAt = await registerMember(hub, { name, access, zones, region, provider, labels }, wait, platform);
  ok(`${name} is a member, and Ready`);
  if (expiresAt === undefined) return;
  printNote(`No controller of ${name} fills token Secrets, so the hub has a token that expires at ${expiresAt}`);
  printNote("Repeat this command to renew it");
}

async function readAccess(path: string, context: string | undefined, { clock }: Platform): Promise<TransportOptions> {
  const { server, ca, overrides, credentials } = await openUserContext([path], context, clock);
  if (URL.parse(server)?.protocol !== "https:") {
    throw usageError(`The server of ${path} is not an https:// URL, so the hub's token would travel in the clear`);
  }
  if (overrides?.serverName) throw usageError(`A member cannot have tls-server-name, which ${path} uses`);
  const { cert, key, token } = await credentials();
  const tls = { ...ca ? { ca } : {}, ...cert && key ? { cert, key } : {} };
  return omitUndefined({ endpoints: [server], tls, token: token || undefined, overrides });
}

export async function leave(hub: ClusterSpec, member: string, waitMs: number): Promise<void> {
  const problem = await unregisterMember(hub, member, waitMs, cliPlatform());
  ok(`${member} has left; the objects in it stay`);
  if (problem !== null) printNote(problem);
  const localSpec = managedMembersOf(hub).includes(member) ? await memberSpecOf(hub.name, member) : null;
  if (localSpec !== null) {
    printNote(
      `deno task cluster down --name ${localSpec.name} deletes the cluster, ` +
        `and so does federation down --name ${hub.name}`,
    );
  }
}

export async function kubeconfig(
  hub: ClusterSpec,
  { path, member }: { readonly path: boolean; readonly member: string | undefined },
): Promise<void> {
  const make = path ? writeFederationKubeconfig : federationKubeconfig;
  print((await make(hub, { member, onNote: printNote }, cliPlatform())).trimEnd());
}
