/** Namespaced custom resources of several versions, each written in one version and then read or changed in another. */
import { asRecord, getPath, items, type Json } from "../../../api/json_value.ts";
import { compareResponses } from "../compare.ts";
import { definitionsPath } from "../definitions/case.ts";
import { until } from "../definitions/resources.ts";
import { withoutProse } from "../objects/session.ts";
import { type Case, names, only, patchTypes, request, sequence, single } from "../requests/case.ts";
import type { ApiRequest, Server } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import { countOf, definitionOf, group } from "./definitions.ts";
import { faults, startWebhook } from "./webhook.ts";

const servedVersions = ["v1beta1", "v1", "v2"];
const namespaces = ["conversions", "conversions-other"];
/** The slice is every fifth case. */
const sliceStep = 5;

function pathOf(kind: string, version: string, namespace: string | null = "conversions"): string {
  return `/apis/${group}/${version}${namespace === null ? "" : `/namespaces/${namespace}`}/${kind.toLowerCase()}s`;
}

function objectOf(kind: string, version: string, name: string, spec: Json = {}, metadata: Json = {}): Json {
  return {
    apiVersion: `${group}/${version}`,
    kind,
    metadata: { name, labels: { case: name }, ...metadata },
    spec: { [countOf(kind, version)]: 2, color: "red", ports: [{ name: "a", port: 1 }], ...spec },
  };
}

/** Returns the requests in `version` that follow the creation of the object `name`, by the name of the case. */
function followUps(kind: string, version: string, name: string): Record<string, readonly ApiRequest[]> {
  const list = pathOf(kind, version);
  const count = countOf(kind, version);
  const path = `${list}/${name}`;
  const selected = `labelSelector=case%3D${name}`;
  const current = (spec: Json) => objectOf(kind, version, name, spec, { resourceVersion: "$VERSION" });
  const apply = (query: string, spec: Json) =>
    request("PATCH", `${path}?fieldManager=second${query}`, objectOf(kind, version, name, spec), patchTypes.apply);
  const stored = request("GET", `${pathOf(kind, "v1")}/${name}`);
  const as = (form: string) => ({ accept: `application/json;as=${form};v=v1;g=meta.k8s.io` });
  return {
    "get": [request("GET", path)],
    "get as a Table": [request("GET", path, undefined, as("Table"))],
    "get the metadata": [request("GET", path, undefined, as("PartialObjectMetadata"))],
    "get in another namespace": [request("GET", `${pathOf(kind, version, "conversions-other")}/${name}`)],
    "get without a namespace": [request("GET", `${pathOf(kind, version, null)}/${name}`)],
    "list": [request("GET", `${list}?${selected}`)],
    "list all namespaces": [request("GET", `${pathOf(kind, version, null)}?${selected}`)],
    "list by a field": [request("GET", `${list}?${selected}&fieldSelector=spec.${count}%3D2`)],
    "create again": [request("POST", list, objectOf(kind, version, name))],
    "update": [request("PUT", path, current({ [count]: 3 }))],
    "update and get": [request("PUT", path, current({ [count]: 3 })), stored],
    "update to an invalid value": [request("PUT", path, current({ [count]: -1 }))],
    "update an immutable field": [request("PUT", path, current({ color: "blue" }))],
    "update without a resourceVersion": [request("PUT", path, objectOf(kind, version, name))],
    "merge patch": [request("PATCH", path, { spec: { [count]: 3 } })],
    "merge patch of a label": [request("PATCH", path, { metadata: { labels: { a: "b" } } })],
    "JSON patch": [request("PATCH", path, [{ op: "add", path: `/spec/${count}`, value: 3 }], patchTypes.json)],
    "apply the same": [apply("", {})],
    "apply a conflict": [apply("", { [count]: 3 })],
    "apply by force": [apply("&force=true", { [count]: 3, ports: [{ name: "b" }] })],
    "patch the status": [request("PATCH", `${path}/status`, { spec: { [count]: 3 }, status: { ready: 1 } })],
    "get the scale": [request("GET", `${path}/scale`)],
    "patch the scale and get": [request("PATCH", `${path}/scale`, { spec: { replicas: 3 } }), stored],
    "delete": [request("DELETE", path)],
    "delete with a finalizer": [
      request("PATCH", path, { metadata: { finalizers: ["example.com/keep"] } }),
      request("DELETE", path),
    ],
    "delete the collection": [request("DELETE", `${list}?${selected}`)],
  };
}

/** kube-apiserver lists custom resources and their verbs in no fixed order. */
function resourcesByName(list: unknown): Json {
  return Object.fromEntries(
    items(getPath(list, "resources")).map(asRecord).map((
      each,
    ) => [each.name, { ...each, verbs: items(each.verbs).toSorted() }]),
  );
}

function casesOf(kind: string): Case[] {
  let serial = 0;
  const crossed = ["v1", "v2"].flatMap((written) =>
    servedVersions.flatMap((version) =>
      Object.keys(followUps(kind, version, "")).map((title) => {
        const name = `case-${++serial}`;
        const create = request("POST", pathOf(kind, written), objectOf(kind, written, name));
        const { run } = sequence(create, ...followUps(kind, version, name)[title] ?? []);
        return { name: `create in ${written}, then in ${version}: ${title}`, run };
      })
    )
  );
  const create = (path: string, body: Json) => single("POST", `${path}?dryRun=All`, body);
  const watched = `${pathOf(kind, "v2")}?watch=1&timeoutSeconds=1&fieldSelector=metadata.name%3Dwatched`;
  return [
    ...crossed,
    ...["v1alpha1", ...servedVersions, "v3"].flatMap((version) => [
      only(resourcesByName, single("GET", `/apis/${group}/${version}`)),
      create(pathOf(kind, version), objectOf(kind, version, "a")),
      create(pathOf(kind, version), objectOf(kind, "v1", "a", { unknown: 1 })),
    ]),
    only((body) => getPath(body, "preferredVersion"), single("GET", `/apis/${group}`)),
    ...[null, "conversions-absent"].map((namespace) =>
      create(pathOf(kind, "v2", namespace), objectOf(kind, "v2", "a"))
    ),
    create(pathOf(kind, "v2"), objectOf(kind, "v2", "a", {}, { namespace: "conversions-other" })),
    only(
      (list) => [names(list), items(getPath(list, "items")).map((item) => getPath(item, "metadata", "namespace"))],
      sequence(
        request("POST", pathOf(kind, "v1"), objectOf(kind, "v1", "twice")),
        request("POST", pathOf(kind, "v1", "conversions-other"), objectOf(kind, "v1", "twice")),
        request("GET", `${pathOf(kind, "v2", null)}?labelSelector=case%3Dtwice`),
      ),
    ),
    sequence(request("POST", pathOf(kind, "v1"), objectOf(kind, "v1", "watched")), request("GET", watched)),
    // These are dry runs, because a stored object that cannot be converted stops kube-apiserver's watch cache.
    ...faults.map((fault) => ({
      name: `a webhook that ${fault}`,
      run: create(pathOf(kind, "v2"), objectOf(kind, "v2", "a", { fault })).run,
    })).filter(() => kind === "Converted"),
  ];
}

async function prepare(server: Server, clientConfig: Json): Promise<Server> {
  for (const name of namespaces) {
    await until(server, 201, request("POST", "/api/v1/namespaces", { metadata: { name } }));
  }
  const webhook = { clientConfig, conversionReviewVersions: ["v1"] };
  const conversions = { Plain: { strategy: "None" }, Converted: { strategy: "Webhook", webhook } };
  for (const [kind, conversion] of Object.entries(conversions)) {
    await until(server, 201, request("POST", definitionsPath, definitionOf(kind, conversion)));
  }
  for (const kind of Object.keys(conversions)) {
    await until(server, 201, request("POST", pathOf(kind, "v1"), objectOf(kind, "v1", "first")));
    for (const version of servedVersions) await until(server, 200, request("GET", pathOf(kind, version)));
  }
  return server;
}

export async function conversionsSuite(options: SuiteOptions): Promise<Result[]> {
  const cases = Object.entries({ "without a webhook": "Plain", "with a webhook": "Converted" })
    .flatMap(([group, kind]) => casesOf(kind).map((each) => ({ group, ...each })))
    .filter(({ group, name }, i) => (!options.slice || i % sliceStep === 0) && options.only.test(`${group}: ${name}`));
  if (cases.length === 0) return [];
  await using webhook = await startWebhook();
  const [kubernetes, sauropod] = await Promise.all([
    options.kubernetes().then((server) => prepare(server, webhook.clientConfig)),
    options.sauropod().then((server) => prepare(server, webhook.clientConfig)),
  ]);
  const results: Result[] = [];
  for (const { group, name, run } of cases) {
    const [theirs, ours] = await Promise.all([run(kubernetes).then(withoutProse), run(sauropod).then(withoutProse)]);
    results.push({ group, name, refused: theirs.code >= 400, differences: compareResponses(theirs, ours) });
  }
  // The suites that follow list all resources, which needs the webhook while its CRD has objects.
  for (const server of [kubernetes, sauropod]) {
    const withoutWebhook = { spec: { conversion: { strategy: "None", webhook: null } } };
    await until(server, 200, request("PATCH", `${definitionsPath}/converteds.${group}`, withoutWebhook));
  }
  return results;
}
