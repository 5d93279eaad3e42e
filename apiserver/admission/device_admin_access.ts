import { forbidden } from "../../api/field_errors.ts";
import type { ResourceClaimTemplate, ResourceV1ResourceClaim as ResourceClaim } from "../../api/gen/types.ts";
import { namespaces, resourceClaims, resourceClaimTemplates } from "../../api/resources.ts";
import { invalid } from "../../api/status.ts";
import type { AdmissionAttributes, AdmissionPluginDefinition } from "./plugin.ts";

const label = "resource.kubernetes.io/admin-access";

/** Allows admin access only in namespaces with the label above, because it reaches other tenants' devices. */
export const deviceAdminAccess: AdmissionPluginDefinition = {
  name: "DeviceAdminAccess",
  takesPart: "always",
  make: (objects) => ({
    validate(write) {
      const { info, namespace, name } = write;
      const path = info === resourceClaims || info === resourceClaimTemplates ? newAdminAccess(write) : undefined;
      if (path === undefined) return;
      if (objects.strategy(namespaces).cache.get("", namespace)?.labels[label] === "true") return;
      const text = `admin access to devices requires the \`${label}: true\` label on the containing namespace`;
      throw invalid(info, name, [forbidden(path, text)]);
    },
  }),
};

/**
 * Returns the path of the first field that newly requests or grants admin access. The spec and the allocation are
 * immutable, so only their first write is checked.
 */
function newAdminAccess({ info, operation, subresource, object, old }: AdmissionAttributes): string | undefined {
  const claim: ResourceClaim | undefined = info === resourceClaims
    ? object as ResourceClaim
    : (object as ResourceClaimTemplate | null)?.spec;
  if (operation === "CREATE") {
    const i = claim?.spec.devices?.requests?.findIndex(({ exactly }) => exactly?.adminAccess === true) ?? -1;
    return i < 0 ? undefined : `spec.devices.requests[${i}].adminAccess`;
  }
  if (subresource !== "status" || (old as ResourceClaim | null)?.status?.allocation !== undefined) return undefined;
  const i = claim?.status?.allocation?.devices?.results?.findIndex(({ adminAccess }) => adminAccess === true) ?? -1;
  return i < 0 ? undefined : `status.allocation.devices.results[${i}].adminAccess`;
}
