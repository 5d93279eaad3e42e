import type { Lease } from "../../../api/gen/types.ts";
import { leases } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import { type ComponentKind, components, isInstanceName } from "../../model/mod.ts";

/**
 * Reads the Lease that names a kind's leader, or null if there is none to read. The spec cannot tell which of a kind's
 * Leases that is, because running instances may be of an earlier version, so it is the one that they renewed last.
 */
export async function readElectionLease(kind: ComponentKind, client: RestClient): Promise<Lease["spec"] | null> {
  const read = await Promise.all(
    (components[kind].leases ?? []).map((name) => client.get<Lease>(leases, name, "kube-system").catch(() => null)),
  );
  const found = read.flatMap((lease) => lease?.spec ?? []);
  const own = found.filter(({ holderIdentity = "" }) => isInstanceName(kind, holderIdentity));
  return own.sort((a, b) => Date.parse(b.renewTime ?? "") - Date.parse(a.renewTime ?? ""))[0] ?? found[0] ?? null;
}
