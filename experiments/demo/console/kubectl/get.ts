import { encodeYaml } from "../../../../api/codec/yaml.ts";
import { stringifyWithBigints } from "../../../../api/go_text.ts";
import { sortKeys } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { apiVersionOf, pathOf, type ResourceInfo } from "../../../../api/resources.ts";
import { ApiError } from "../../../../api/status.ts";
import { omitUndefined } from "../../../../base/objects.ts";
import { CommandError, needsInstalledVersion } from "../types.ts";
import { kubectlError } from "./errors.ts";
import { type Found, nameText, type Reference, referencesOf, selectorFlag } from "./selection.ts";
import type { KubectlCommand, Session } from "./session.ts";
import { type ServerTable, tableText } from "./table.ts";

export const get: KubectlCommand = {
  summary: "list objects of any kind, or show one",
  examples: [
    "get pods -o wide",
    "get deploy,svc",
    "get all -A",
    "get pods -l app=web --show-labels",
    "get deployment/web -o yaml",
    "get events",
  ],
  flags: {
    ...selectorFlag,
    fieldSelector: { value: "<selector>" },
    allNamespaces: { short: "-A" },
    output: { short: "-o", value: "wide|yaml|json|name" },
    showLabels: {},
    noHeaders: {},
  },
  async run(session) {
    const { given } = session;
    const format = given.text("output") ?? "";
    if (!["", "wide", "yaml", "json", "name"].includes(format)) {
      throw needsInstalledVersion(`The output format ${format}`);
    }
    if (given.operands.length === 0) {
      throw new CommandError("You must specify the type of resource to get, such as pods, deployments or nodes.");
    }
    const isTable = format === "" || format === "wide";
    if (given.isSet("showLabels") && !isTable) {
      throw kubectlError(`--show-labels option cannot be used with ${format} printer`);
    }
    const references = await referencesOf(session, given.operands);
    for (const { info } of references.filter(({ name }) => name !== undefined)) {
      if (given.text("fieldSelector")) throw kubectlError("name cannot be provided when a selector is specified");
      if (info.namespaced && given.isSet("allNamespaces")) {
        throw kubectlError("a resource cannot be retrieved by name across all namespaces");
      }
    }
    await (isTable ? printTables(session, references) : printObjects(session, references, format));
  },
};

async function read<T>(session: Session, { info, name }: Reference, accept: string): Promise<T> {
  const { given } = session;
  const namespace = given.isSet("allNamespaces") ? undefined : session.namespace;
  const query = new URLSearchParams(
    omitUndefined({ labelSelector: given.text("selector"), fieldSelector: given.text("fieldSelector") }),
  );
  try {
    return await session.request<T>("GET", `${pathOf(info, namespace, name)}?${query}`, { accept });
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 400 || query.size === 0) throw error;
    const message =
      `Unable to find "${info.group}/${info.version}, Resource=${info.resource}" that match label selector ` +
      `"${query.get("labelSelector") ?? ""}", field selector "${query.get("fieldSelector") ?? ""}": ${error.message}`;
    throw new ApiError({ ...error.status, message });
  }
}

async function printTables(session: Session, references: readonly Reference[]): Promise<void> {
  const { given } = session;
  const tables = new Map<ResourceInfo, ServerTable>();
  for (const reference of references) {
    await session.attempt(async () => {
      const table = await read<ServerTable>(session, reference, "application/json;as=Table;v=v1;g=meta.k8s.io");
      const rows = [...tables.get(reference.info)?.rows ?? [], ...table.rows ?? []];
      if (rows.length > 0) tables.set(reference.info, { ...table, rows });
    });
  }
  const style = {
    isWide: given.text("output") === "wide",
    hasKinds: new Set(references.map(({ info }) => info)).size > 1,
    hasNamespaces: given.isSet("allNamespaces"),
    hasLabels: given.isSet("showLabels"),
    hasHeaders: !given.isSet("noHeaders"),
  };
  if (tables.size > 0) {
    session.print(
      [...tables].map(([info, table]) => tableText(info, table, style)).join(style.hasHeaders ? "\n\n" : "\n"),
    );
  } else if (session.failures.length === 0) {
    const isInNamespace = !style.hasNamespaces && references.every(({ info }) => info.namespaced);
    session.print(isInNamespace ? `No resources found in ${session.namespace} namespace.` : "No resources found");
  }
}

async function printObjects(session: Session, references: readonly Reference[], format: string): Promise<void> {
  const found: Found[] = [];
  for (const reference of references) {
    await session.attempt(async () => {
      const body = await read<KubeObject & { items?: KubeObject[] | null }>(session, reference, "application/json");
      const objects = reference.name === undefined ? body.items ?? [] : [body];
      for (const object of objects) found.push({ info: reference.info, object });
    });
  }
  if (format === "name") return found.forEach((each) => session.print(nameText(each)));
  const items = found.map(({ info, object }) => {
    const { managedFields: _hidden, ...metadata } = object.metadata ?? {};
    return { ...object, apiVersion: apiVersionOf(info), kind: info.kind, metadata };
  });
  const isSingle = references.length === 1 && references[0]?.name !== undefined;
  const value = isSingle ? items[0] : { apiVersion: "v1", kind: "List", metadata: { resourceVersion: "" }, items };
  if (value !== undefined) session.print(format === "json" ? jsonText(value) : yamlText(value));
}

/** Go's encoder escapes the characters that are special in HTML. */
function jsonText(value: object): string {
  return stringifyWithBigints(sortKeys(value), 4).replace(
    /[<>&]/g,
    (each) => `\\u00${each.charCodeAt(0).toString(16)}`,
  );
}

function yamlText(value: object): string {
  return encodeYaml(sortKeys(value), { indentsLists: false }).replace(/\n$/, "");
}
