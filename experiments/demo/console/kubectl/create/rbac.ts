/** Creates roles and their bindings. */
import {
  clusterRoleBindings,
  clusterRoles,
  type ResourceInfo,
  roleBindings,
  roles,
} from "../../../../../api/resources.ts";
import { needsInstalledVersion } from "../../types.ts";
import { standardVerbs } from "../auth.ts";
import { discover, findResource } from "../discovery.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { unlessEmpty } from "../values.ts";
import { generatorCommand } from "./generator.ts";

const nameFlag = { value: "<name>" };

function roleCommand(info: ResourceInfo): KubectlCommand {
  return generatorCommand({
    summary: `name what may be done in ${info.namespaced ? "a namespace" : "the cluster"}`,
    examples: [`create ${info.singular} reader --verb=get,list --resource=pods`],
    flags: { verb: { value: "<verb,...>" }, resource: { value: "<resource,...>" }, resourceName: nameFlag },
    info,
    generate: async (session) => ({ rules: await rulesOf(session, info) }),
  });
}

/** Returns one rule for each API group. */
async function rulesOf(session: KubectlSession, { namespaced }: ResourceInfo): Promise<object[]> {
  const { given } = session;
  const verbs = given.list("verb").includes("*") ? ["*"] : [...new Set(given.list("verb"))];
  if (verbs.length === 0) throw kubectlError("at least one verb must be specified");
  for (const verb of verbs.filter((each) => !standardVerbs.includes(each))) {
    // kubectl allows each of these verbs on a few resources only.
    if (["use", "bind", "escalate", "impersonate"].includes(verb)) throw needsInstalledVersion(`The verb ${verb}`);
    session.warn(`'${verb}' is not a standard resource verb`);
  }
  const words = given.list("resource");
  if (words.length === 0) {
    throw kubectlError(
      `${namespaced ? "at least one resource" : "one of resource or nonResourceURL"} must be specified`,
    );
  }
  const served = await discover(session);
  const named = (words.includes("*") ? ["*"] : words).map((word) => {
    const [kind = "", ...subresource] = word.split("/");
    const { group, resource } = /^\*(\.|$)/.test(kind)
      ? { group: kind.slice(2), resource: "*" }
      : findResource(served, kind);
    return { group, resource: [resource, ...subresource].join("/") };
  });
  return [...new Set(named.map(({ group }) => group))].sort().map((group) => ({
    apiGroups: [group],
    resources: [...new Set(named.filter((each) => each.group === group).map(({ resource }) => resource))],
    resourceNames: unlessEmpty([...new Set(given.all("resourceName"))]),
    verbs,
  }));
}

function bindingCommand(info: ResourceInfo): KubectlCommand {
  const apiGroup = info.group;
  return generatorCommand({
    summary: `grant a role in ${info.namespaced ? "a namespace" : "the cluster"}`,
    examples: [`create ${info.singular} readers --clusterrole=view --serviceaccount=default:robot`],
    flags: {
      ...info.namespaced && { role: nameFlag },
      clusterrole: nameFlag,
      user: nameFlag,
      group: nameFlag,
      serviceaccount: { value: "<namespace>:<name>" },
    },
    required: info.namespaced ? [] : ["clusterrole"],
    info,
    failure: `failed to create ${info.singular}: `,
    generate({ given }) {
      const role = given.text("role");
      if (!role === !given.text("clusterrole")) {
        throw kubectlError("exactly one of clusterrole or role must be specified");
      }
      const accounts = given.all("serviceaccount").map((text) => {
        const [namespace, name, ...surplus] = text.split(":");
        if (!namespace || !name || surplus.length > 0) throw kubectlError("serviceaccount must be <namespace>:<name>");
        return { kind: "ServiceAccount", namespace, name };
      });
      const people = ["User", "Group"].flatMap((kind) =>
        given.all(kind.toLowerCase()).map((name) => ({ apiGroup, kind, name }))
      );
      return {
        roleRef: { apiGroup, kind: role ? "Role" : "ClusterRole", name: role || given.text("clusterrole") },
        subjects: unlessEmpty([...people, ...accounts]),
      };
    },
  });
}

export const createRole = roleCommand(roles);
export const createClusterRole = roleCommand(clusterRoles);
export const createRoleBinding = bindingCommand(roleBindings);
export const createClusterRoleBinding = bindingCommand(clusterRoleBindings);
