import { type FieldError, forbidden } from "../../api/field_errors.ts";
import type { ResourceClaimStatus, ResourceV1ResourceClaim as ResourceClaim } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { resourceClaims } from "../../api/resources.ts";
import { invalid } from "../../api/status.ts";
import { nodeOfServiceAccount } from "../authn/user.ts";
import { resourceAttributes } from "../authz/attributes.ts";
import { forbiddenError } from "../authz/loaded.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

/**
 * Keeps the two writers of a ResourceClaim's status apart: allocating needs a right on `resourceclaims/binding`, and
 * reporting a driver's devices one on `resourceclaims/driver`.
 * @see kubernetes pkg/registry/resource/utils.go
 */
export const deviceStatusAccess: AdmissionPluginDefinition = {
  name: "DeviceStatusAccess",
  takesPart: "always",
  make: ({ authorizer, features }) => ({
    validate({ info, subresource, namespace, name, object, old }, { user, request }) {
      if (info !== resourceClaims || subresource !== "status" || request?.kind !== "resource") return;
      if (!features.has("DRAResourceClaimGranularStatusAuthorization")) return;
      const { status = {} } = object as ResourceClaim;
      const { status: before = {} } = old as ResourceClaim;
      const problems: FieldError[] = [];
      /** Records a problem unless one of the verbs is allowed. */
      const needs = (field: string, what: string, verbs: string[], ...target: [string, string, string]) => {
        const all = verbs.map((verb) => resourceAttributes(verb, info, ...target));
        const [first] = all;
        if (first === undefined || all.some((each) => authorizer.decide(user, each).allowed)) return;
        const verb = target[2] === "driver" ? `[${verbs.join(" ")}]` : first.verb;
        const right = `resource="resourceclaims/${target[2]}", verb="${verb}" permission`;
        const { message } = forbiddenError(user, first, authorizer.decide(user, first).reason);
        problems.push(forbidden(field, `changing ${what} requires ${right}: ${message}`));
      };
      const bindingOf = ({ allocation, reservedFor }: ResourceClaimStatus) => [allocation ?? null, reservedFor ?? []];
      if (!equalJson(bindingOf(status), bindingOf(before))) {
        needs("status.allocation", "status.allocation or status.reservedFor", [request.verb], "", "", "binding");
      }
      const node = nodeOfServiceAccount(user);
      const modes = node !== null && node === allocatedNode(status) ? ["associated", "arbitrary"] : ["arbitrary"];
      const verbs = modes.map((mode) => `${mode}-node:${request.verb}`);
      // Deallocating a claim removes the statuses of all its devices.
      for (const driver of status.allocation === undefined ? [] : changedDrivers(status, before)) {
        needs("status.devices", "status.devices", verbs, namespace, driver, "driver");
      }
      if (problems.length > 0) throw invalid(info, name, problems);
    },
  }),
};

function changedDrivers(
  { devices = [] }: ResourceClaimStatus,
  { devices: before = [] }: ResourceClaimStatus,
): string[] {
  const missingFrom = (others: typeof devices) => (device: unknown) => !others.some((it) => equalJson(it, device));
  const changed = [...devices.filter(missingFrom(before)), ...before.filter(missingFrom(devices))];
  return [...new Set(changed.map(({ driver }) => driver))].sort();
}

/** Returns the node that the allocation selects by its name and by nothing else, or null. */
function allocatedNode({ allocation }: ResourceClaimStatus): string | null {
  const terms = allocation?.nodeSelector?.nodeSelectorTerms;
  const name = terms?.[0]?.matchFields?.[0]?.values?.[0] ?? null;
  return equalJson(terms, [{ matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] }]) ? name : null;
}
