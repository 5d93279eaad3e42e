import { equalJson } from "../../api/json_value.ts";
import { pods } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import { resourceAttributes } from "../authz/attributes.ts";
import { type AdmissionPluginDefinition, displayName } from "./plugin.ts";

/**
 * Requires the permissions that an owner reference implies: it lets the garbage collector delete the object, and a
 * blocking one delays its owner's deletion.
 * @see kubernetes plugin/pkg/admission/gc
 */
export const ownerReferencesPermission: AdmissionPluginDefinition = {
  name: "OwnerReferencesPermissionEnforcement",
  takesPart: "when enabled",
  make: ({ authorizer, catalog }) => ({
    validate({ info, subresource, namespace, name, object, old }, { user }) {
      if (object === null || (info === pods && subresource === "status")) return;
      const before = old?.metadata?.ownerReferences ?? [];
      const after = object.metadata?.ownerReferences ?? [];
      if (equalJson(before, after)) return;
      const refuse = (why: string) => forbidden(info, displayName(object), why);
      const mayFinalize = (owner: { group: string; resource: string }, namespace: string, name: string) =>
        authorizer.decide(user, resourceAttributes("update", owner, namespace, name, "finalizers"))
          .allowed;
      const deletion = resourceAttributes("delete", info, namespace, name, subresource);
      if (old !== null && !authorizer.decide(user, deletion).allowed) {
        throw refuse("cannot set an ownerRef on a resource you can't delete: , <nil>");
      }
      const newlyBlocking = after.filter(({ uid, blockOwnerDeletion }) =>
        blockOwnerDeletion === true && !before.some((each) => each.uid === uid && each.blockOwnerDeletion === true)
      );
      if (newlyBlocking.length === 0 || mayFinalize({ group: "*", resource: "*" }, "", "")) return;
      for (const { apiVersion, kind, name } of newlyBlocking) {
        const [version = "", group = ""] = apiVersion.split("/").reverse();
        const owner = catalog.resources.find((each) =>
          each.group === group && each.version === version && each.kind === kind
        );
        if (owner === undefined) {
          throw refuse(
            `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${apiVersion} ` +
              `Kind ${kind}: no matches for kind "${kind}" in version "${apiVersion}"`,
          );
        }
        if (mayFinalize(owner, owner.namespaced ? namespace : "", name)) continue;
        throw refuse(
          "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: , <nil>",
        );
      }
    },
  }),
};
