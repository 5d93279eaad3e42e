/** These cases compare discovery. They come from Kubernetes's lists, so that nothing can be left out. */
import { asRecord, asStrings, getPath, items, text } from "../../../api/json_value.ts";
import type { Server } from "../servers.ts";
import { type Case, named, only, request, single } from "./case.ts";

const aggregated = { accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList" };

function byKey(list: unknown, ...key: string[]): Record<string, unknown> {
  return Object.fromEntries(items(list).map((item) => [text(getPath(item, ...key)), item]));
}

export async function discovery(kubernetes: Server): Promise<Case[]> {
  const { body } = await kubernetes.send(request("GET", "/apis"));
  // Other suites define groups of their own.
  const builtIn = items(getPath(body, "groups")).filter((group) =>
    /^[a-z]+$|\.k8s\.io$/.test(text(getPath(group, "name")))
  );
  const groups = builtIn.map((group) => text(getPath(group, "name")));
  const versions = builtIn.flatMap((group) =>
    items(getPath(group, "versions")).map((it) => text(getPath(it, "groupVersion")))
  );
  return [
    only(
      (it) => Object.keys(byKey(getPath(it, "groups"), "name")).filter((name) => groups.includes(name)),
      single("GET", "/apis"),
    ),
    only((it) => ({ ...asRecord(it), serverAddressByClientCIDRs: null }), single("GET", "/api")),
    only((it) => Object.keys(asRecord(it)).sort(), single("GET", "/version")),
    ...groups.map((group) => single("GET", `/apis/${group}`)),
    ...["/api/v1", ...versions.map((it) => `/apis/${it}`)].map((path) =>
      only((it) => ({ ...asRecord(it), resources: byKey(getPath(it, "resources"), "name") }), single("GET", path))
    ),
    ...["", ...groups].map((group) => {
      const entry = (list: unknown) => {
        const found = asRecord(byKey(getPath(list, "items"), "metadata", "name")[group]);
        const all = items(found["versions"]).map((it) => ({
          ...asRecord(it),
          resources: byKey(getPath(it, "resources"), "resource"),
        }));
        return { ...found, versions: all };
      };
      return named(
        `aggregated "${group}"`,
        only(entry, single("GET", group === "" ? "/api" : "/apis", undefined, aggregated)),
      );
    }),
  ];
}

/** The verbs for each thing that a role names, however its rules are grouped. */
function permissions(role: unknown): Record<string, string> {
  const verbs = new Map<string, string[]>();
  for (const rule of items(getPath(role, "rules"))) {
    const list = (name: string) => asStrings(getPath(rule, name));
    const names = list("resourceNames").length === 0 ? [""] : list("resourceNames").map((name) => ` ${name}`);
    const targets = list("apiGroups").flatMap((group) =>
      list("resources").flatMap((resource) => names.map((name) => `${group}:${resource}${name}`))
    );
    for (const target of [...targets, ...list("nonResourceURLs")]) {
      verbs.set(target, [...verbs.get(target) ?? [], ...list("verbs")]);
    }
  }
  return Object.fromEntries([...verbs].map(([target, all]) => [target, [...new Set(all)].sort().join(" ")]));
}

function grants(object: unknown): unknown {
  const { metadata, roleRef, subjects, aggregationRule } = asRecord(object);
  return { labels: getPath(metadata, "labels"), roleRef, subjects, aggregationRule, rules: permissions(object) };
}

export async function defaultRoles(kubernetes: Server): Promise<Case[]> {
  const root = "/apis/rbac.authorization.k8s.io/v1";
  const cases: Case[] = [];
  for (const resource of ["clusterroles", "clusterrolebindings", "roles", "rolebindings"]) {
    const path = `${root}/${resource}?labelSelector=kubernetes.io/bootstrapping=rbac-defaults`;
    const names = (list: unknown) =>
      items(getPath(list, "items")).map((item) => text(getPath(item, "metadata", "name")))
        .filter((name) => !name.startsWith("system:sauropod:")).sort();
    cases.push(named(`the names of ${resource}`, only(names, single("GET", path))));
    for (const item of items(getPath((await kubernetes.send(request("GET", path))).body, "items"))) {
      const { name, namespace } = asRecord(getPath(item, "metadata"));
      const place = `${namespace === undefined ? "" : `namespaces/${namespace}/`}${resource}/${name}`;
      cases.push(named(place, only(grants, single("GET", `${root}/${place}`))));
    }
  }
  return cases;
}
