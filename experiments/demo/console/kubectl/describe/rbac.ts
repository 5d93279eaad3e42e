/** Describes roles and their bindings. kubectl leaves out their namespaces. */
import type { Role, RoleBinding } from "../../../../../api/gen/types.ts";
import { compareStrings } from "../../../../../api/go_text.ts";
import { maxOutputLines } from "../../limits.ts";
import { needsInstalledVersion } from "../../types.ts";
import { goText } from "../output/json.ts";
import { fields, header, labelsAndAnnotations, type Lines, section } from "./layout.ts";

/** The verbs that a role allows on one resource, object or URL. */
interface Grant {
  readonly group: string;
  readonly resource: string;
  readonly names: readonly string[];
  readonly urls: readonly string[];
  readonly verbs: Set<string>;
}

function* grantsOf({ rules }: Role): Generator<Grant> {
  for (const { apiGroups = [], resources = [], resourceNames, nonResourceURLs = [], verbs } of rules ?? []) {
    for (const group of apiGroups) {
      for (const resource of resources) {
        for (const names of resourceNames?.map((name) => [name]) ?? [[]]) {
          yield { group, resource, names, urls: [], verbs: new Set(verbs) };
        }
      }
    }
    for (const url of nonResourceURLs) {
      for (const verb of verbs) yield { group: "", resource: "", names: [], urls: [url], verbs: new Set([verb]) };
    }
  }
}

/** kubectl sorts the rules by their text in Go, in which a list ends with a bracket. */
function sortKey({ verbs, group, resource, names, urls }: Grant): string {
  return [[...verbs], [group], [resource], names, urls].map(goText).join();
}

export function describeRole(role: Role): Lines {
  const grants = grantsOf(role).take(maxOutputLines + 1).toArray();
  if (grants.length > maxOutputLines) {
    throw needsInstalledVersion(`Describing a role with more than ${maxOutputLines} rules`);
  }
  const merged = new Map<unknown, Grant>();
  for (const grant of grants) {
    const key = grant.urls.length > 0 ? grant : JSON.stringify([grant.group, grant.resource, grant.names]);
    for (const verb of grant.verbs) merged.getOrInsert(key, grant).verbs.add(verb);
  }
  const rows = [...merged.values()].sort((a, b) => compareStrings(sortKey(a), sortKey(b))).map((
    { group, resource, urls, names, verbs },
  ) =>
    [resource.replace(/^[^/]*/, (kind) => group ? `${kind}.${group}` : kind), urls, names, [...verbs]].map(goText).join(
      "\t",
    )
  );
  return [
    fields({ Name: role.metadata?.name }),
    labelsAndAnnotations(role),
    section("PolicyRule", [header("Resources", "Non-Resource URLs", "Resource Names", "Verbs"), rows]),
  ];
}

export function describeBinding(binding: Partial<RoleBinding>): Lines {
  const { metadata, roleRef, subjects } = binding;
  return [
    fields({ Name: metadata?.name }),
    labelsAndAnnotations(binding),
    section("Role", fields({ Kind: roleRef?.kind, Name: roleRef?.name })),
    section("Subjects", [
      header("Kind", "Name", "Namespace"),
      subjects?.map(({ kind, name, namespace }) => [kind, name, namespace].join("\t")),
    ]),
  ];
}
