import type { KubeObject } from "../../../../api/meta.ts";
import { pathOf, type ResourceInfo } from "../../../../api/resources.ts";
import { ApiError } from "../../../../api/status.ts";
import { omitUndefined } from "../../../../base/objects.ts";
import { CommandError, needsInstalledVersion } from "../types.ts";
import { kubectlError } from "./errors.ts";
import { filenameFlag } from "./files.ts";
import { type Item, ObjectListing, sorted } from "./output/listing.ts";
import { outputFlags } from "./output/printer.ts";
import {
  allNamespacesFlag,
  missingTypeText,
  type Reference,
  referencesOf,
  selectorFlag,
  withKind,
} from "./selection.ts";
import { impersonationFlag, type KubectlCommand, type KubectlSession } from "./session.ts";
import type { ServerTable } from "./table.ts";
import { watchObjects } from "./watch.ts";

/** A response is an object, a list or a table. */
type Body = KubeObject & ServerTable & { readonly items?: KubeObject[] | null };

export const get: KubectlCommand = {
  summary: "list objects of any kind, or show one",
  examples: [
    "get pods -o wide",
    "get deploy,svc",
    "get all -A",
    "get pods -l app=web --show-labels",
    "get deployment/web -o yaml",
    "get service web -o jsonpath={.spec.clusterIP}",
    "get pods --watch",
  ],
  flags: {
    ...selectorFlag,
    ...filenameFlag,
    ...allNamespacesFlag,
    ...impersonationFlag,
    ...outputFlags,
    output: { short: "-o", value: `wide|${outputFlags.output.value}|custom-columns=...` },
    fieldSelector: { value: "<selector>" },
    sortBy: { value: "<path>" },
    labelColumns: { short: "-L", value: "<key,...>" },
    watch: { short: "-w" },
    showLabels: {},
    showKind: {},
    noHeaders: {},
    ignoreNotFound: {},
  },
  async run(session) {
    const { given } = session;
    if (given.operands.length === 0 && !given.text("filename")) {
      const advice =
        'Use "kubectl explain <resource>" for a detailed description of that resource (e.g. kubectl explain pods).';
      throw new CommandError(
        `${missingTypeText("get")}\n\n${session.usageError(`Required resource not specified.\n${advice}`).message}`,
      );
    }
    const references = await referencesOf(session, given.operands);
    const listing = new ObjectListing(session);
    const accept = `application/json${listing.needsTables ? ";as=Table;v=v1;g=meta.k8s.io" : ""}`;
    if (given.isSet("watch")) return await watch(session, references, listing, accept);
    let items: Item[] = [];
    for (const reference of references) {
      await session.attempt(async () =>
        void items.push(...itemsOf(reference.info, await read(session, reference, accept)))
      );
    }
    const sortBy = given.text("sortBy");
    if (sortBy) items = sorted(items, sortBy, listing.needsTables);
    if (items.length === 0 && given.isSet("ignoreNotFound")) return;
    const asList = references.length > 1 || references[0]?.name === undefined;
    if (asList || items.length > 0) {
      listing.print(items, {
        asList,
        hasKinds: new Set(references.map(({ info }) => info)).size > 1,
      });
    }
    if (listing.needsTables && items.length + session.failures.length === 0) {
      const isInNamespace = !given.isSet("allNamespaces") && references.every(({ info }) => info.namespaced);
      session.printError(
        isInNamespace ? `No resources found in ${session.namespace} namespace.` : "No resources found",
      );
      if (session.context.model && session.namespace === "kube-system") {
        session.printError(
          "(The pods of the control plane and of DNS are not modelled: those components run outside pods here.)",
        );
      }
    }
  },
};

function queryOf({ given }: KubectlSession): URLSearchParams {
  return new URLSearchParams(
    omitUndefined({
      labelSelector: given.text("selector"),
      fieldSelector: given.text("fieldSelector"),
      includeObject: given.text("sortBy") ? "Object" : undefined,
    }),
  );
}

async function read(session: KubectlSession, { info, name, namespace }: Reference, accept: string): Promise<Body> {
  const query = queryOf(session);
  try {
    return await session.request<Body>("GET", `${pathOf(info, namespace, name)}?${query}`, { accept });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.code === 404 && session.given.isSet("ignoreNotFound")) return {};
    if (error.code !== 400 || query.size === 0) throw error;
    const message =
      `Unable to find "${info.group}/${info.version}, Resource=${info.resource}" that match label selector ` +
      `"${query.get("labelSelector") ?? ""}", field selector "${query.get("fieldSelector") ?? ""}": ${error.message}`;
    throw new ApiError({ ...error.status, message });
  }
}

function itemsOf(info: ResourceInfo, body: Body, columns = body.columnDefinitions): Item[] {
  const objects = body.metadata?.name === undefined ? body.items ?? [] : [body];
  const rows = columns === undefined ? objects.map((object) => ({ object, cells: [] })) : body.rows ?? [];
  return rows.map(({ object = {}, cells }) => ({ ...withKind(info, object), cells, columns }));
}

async function watch(
  session: KubectlSession,
  [reference, ...others]: readonly Reference[],
  listing: ObjectListing,
  accept: string,
): Promise<void> {
  if (reference === undefined || others.length > 0) throw kubectlError("you may only specify a single resource type");
  if (session.given.text("sortBy")) throw needsInstalledVersion("A watch with --sort-by");
  const { info, name, namespace } = reference;
  const first = await read(session, reference, accept);
  const query = queryOf(session);
  // A watch without a version starts with the present state. An object's own version may be too old for one.
  if (name !== undefined) query.set("fieldSelector", `metadata.name=${name}`);
  else {
    listing.print(itemsOf(info, first));
    query.set("resourceVersion", first.metadata?.resourceVersion ?? "");
  }
  for await (const object of watchObjects(session, `${pathOf(info, namespace)}?watch=true&${query}`, accept)) {
    listing.print(itemsOf(info, object, first.columnDefinitions));
  }
}
