import { stringify } from "yaml";
import type { KubeObject } from "../../api/meta.ts";
import type { Transport } from "../../client/mod.ts";
import { exitCode, notReadyError, usageError } from "../../cluster/system/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";
import { print, printProgress, table } from "../output.ts";
import {
  checkSelector,
  findResource,
  getJson,
  type MemberResult,
  pathOf,
  queryMembers,
  type Resource,
  splitReference,
  withQuery,
} from "./resources.ts";

interface GetFlags {
  readonly resource: string;
  readonly object: string | undefined;
  readonly namespace: string;
  readonly allNamespaces: boolean;
  readonly selector: string | undefined;
  readonly member: string | undefined;
  readonly output: "text" | "wide" | "json" | "yaml";
}

/** A list response: a Table or, with `-o json` or `-o yaml`, a list of objects. */
interface Listing {
  readonly columnDefinitions?: readonly { readonly name: string; readonly priority?: number }[];
  readonly rows?: readonly { readonly cells: readonly unknown[]; readonly object?: KubeObject }[] | null;
  readonly items?: readonly KubeObject[] | null;
}

type MemberListing = Listing & { readonly resource: Resource };

const asTable = "application/json;as=Table;v=v1;g=meta.k8s.io";

export async function get(hub: ClusterSpec, flags: GetFlags): Promise<number> {
  const [word, inReference] = splitReference(flags.resource);
  if (inReference !== undefined && flags.object !== undefined) {
    throw usageError("Give KIND/NAME or KIND NAME, not both");
  }
  const name = inReference ?? flags.object;
  checkSelector(flags.selector);
  const isTable = flags.output === "text" || flags.output === "wide";
  async function list(transport: Transport): Promise<MemberListing | null> {
    const resource = await findResource(transport, word);
    if (resource === null) return null;
    const path = withQuery(pathOf(resource, flags.allNamespaces ? undefined : flags.namespace), {
      labelSelector: flags.selector,
      fieldSelector: name && `metadata.name=${name.replace(/[\\,=]/g, "\\$&")}`,
    });
    return { ...await getJson<Listing>(transport, path, isTable ? asTable : undefined), resource };
  }
  using memberResults = await queryMembers({ hub, member: flags.member }, cliPlatform(), list);
  const found = memberResults.answers.filter((each): each is MemberResult<MemberListing> => each.value !== null);
  if (found.length === 0 && memberResults.answers.length > 0) throw usageError(`No member has a resource "${word}"`);
  const isEmpty = found.every(({ value }) => !(value.rows ?? value.items)?.length);
  if (isEmpty && name !== undefined) throw notReadyError(`No member that answered has ${word}/${name}`);
  if (flags.output === "json") print(JSON.stringify(found.flatMap(objectsOf), null, 2));
  else if (flags.output === "yaml") {
    print(stringify(found.flatMap(objectsOf), { lineWidth: 0, version: "1.1" }).trimEnd());
  } else if (isEmpty) printProgress("No resources found");
  else print(mergedTable(found, flags));
  return memberResults.isComplete ? exitCode.ok : exitCode.notReady;
}

function objectsOf(
  { member, value: { resource, items } }: MemberResult<MemberListing>,
): { cluster: string; object: KubeObject }[] {
  const { apiVersion, kind } = resource;
  return (items ?? []).map((item) => ({ cluster: member, object: { apiVersion, kind, ...item } }));
}

/** Merges the members' tables by column name, because their columns can differ between versions. */
export function mergedTable(
  found: readonly Pick<MemberResult<MemberListing>, "member" | "value">[],
  { allNamespaces, output }: Pick<GetFlags, "allNamespaces" | "output">,
): string {
  const visibleColumns = found.flatMap(({ value }) => value.columnDefinitions ?? [])
    .filter(({ priority }) => output === "wide" || !priority);
  const columns = [...new Set(visibleColumns.map(({ name }) => name))];
  const hasNamespace = allNamespaces && found.some(({ value }) => value.resource.namespaced);
  const rows = found.flatMap(({ member, value }) => {
    const positions = columns.map((name) => value.columnDefinitions?.findIndex((each) => each.name === name) ?? -1);
    return (value.rows ?? []).map(({ cells, object }) => [
      member,
      ...hasNamespace ? [object?.metadata?.namespace ?? ""] : [],
      ...positions.map((at) => cellText(cells[at])),
    ]);
  });
  return table(["CLUSTER", ...hasNamespace ? ["NAMESPACE"] : [], ...columns.map((name) => name.toUpperCase())], rows);
}

function cellText(cell: unknown): string {
  return cell === undefined || cell === null ? "" : typeof cell === "object" ? JSON.stringify(cell) : String(cell);
}
