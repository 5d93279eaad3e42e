import type { KubeObject } from "../../api/meta.ts";
import { services } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import { asStrings, getPath } from "../../api/json_value.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

/**
 * A user who may write a Service could take over traffic for any address with externalIPs (CVE-2020-8554), so addresses
 * may only be removed.
 */
export const denyExternalIps: AdmissionPluginDefinition = {
  name: "DenyServiceExternalIPs",
  takesPart: "when enabled",
  make: () => ({
    validate({ info, subresource, object, old }) {
      if (info === services && subresource === "" && object !== null) refuseNewAddresses(object, old);
    },
  }),
};

function refuseNewAddresses(object: KubeObject, old: KubeObject | null): void {
  const before = new Set(asStrings(getPath(old, "spec", "externalIPs")));
  if (asStrings(getPath(object, "spec", "externalIPs")).every((address) => before.has(address))) return;
  throw forbidden(services, object.metadata?.name ?? "", "Use of external IPs is denied by admission control.");
}
