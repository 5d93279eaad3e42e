import { getPath } from "../../../api/json_value.ts";
import { pathOf } from "../../../api/resources.ts";
import { type Case, only, parameters, request, sequence, single } from "./case.ts";
import { apps, core, pod, scratch, uniqueName } from "./fixtures.ts";
import { comparable } from "./selectors.ts";

const queries = parameters({
  propagationPolicy: ["Orphan", "Foreground", "Background", "", "orphan"],
  orphanDependents: ["true", "false", "", "x"],
  gracePeriodSeconds: ["0", "5", "-1", "", "x"],
  uid: ["other", ""],
  resourceVersion: ["1", ""],
  dryRun: ["x"],
  ignoreStoreReadErrorWithClusterBreakingPotential: ["true"],
}).concat("", "orphanDependents=true&propagationPolicy=x&dryRun=x");

const options = [
  ...["Orphan", "Foreground", "", null, 1].map((propagationPolicy) => ({ propagationPolicy })),
  ...[{ orphanDependents: true }, { orphanDependents: false, propagationPolicy: "Orphan" }, {
    gracePeriodSeconds: "1",
  }],
  ...[{}, { uid: "" }, { uid: "other" }, { resourceVersion: "" }, { resourceVersion: "1" }]
    .map((preconditions) => ({ preconditions })),
  ...["v1", "meta.k8s.io/v1", "apps/v1", "other/v9"].map((apiVersion) => ({ apiVersion, kind: "DeleteOptions" })),
  ...[{ apiVersion: "v1", kind: "Pod" }, { unknown: 1 }],
];

/** Returns the fields that a deletion changes, with the deadline in whole minutes from now. */
function marks(body: unknown): unknown {
  if (getPath(body, "kind") === "Status") return body;
  const meta = (name: string) => getPath(body, "metadata", name);
  return {
    kind: getPath(body, "kind"),
    phase: getPath(body, "status", "phase"),
    minutes: Math.round((Date.parse(String(meta("deletionTimestamp"))) - Date.now()) / 60_000 + 0.25),
    ...Object.fromEntries(["deletionGracePeriodSeconds", "finalizers", "generation"].map((it) => [it, meta(it)])),
  };
}

function twice(path: string, make: (name: string) => object, first: string, second: string): Case {
  const name = uniqueName();
  const remove = (query: string) => request("DELETE", `${path}/${name}?${query}`);
  return only(marks, sequence(request("POST", path, make(name)), remove(first), remove(second)));
}

const targets = [`${core}/configmaps/a`, `${core}/configmaps/c`, `${core}/pods/bound`];
const others = [
  ...[
    "secrets/a",
    "services/a",
    "pods/unbound",
    "serviceaccounts/default",
    "replicationcontrollers/a",
    "podtemplates/a",
  ]
    .map((it) => `${core}/${it}`),
  ...[`${apps}/deployments/a`, "/apis/batch/v1/namespaces/requests/jobs/a", core, "/api/v1/namespaces/default"],
  ...["/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical", `${core}/configmaps/absent`],
];
const graces = ["", "gracePeriodSeconds=0", "gracePeriodSeconds=120", "gracePeriodSeconds=600"];
const policies = ["", "propagationPolicy=Orphan", "propagationPolicy=Foreground", "propagationPolicy=Background"];

export const deletes: readonly Case[] = [
  ...[
    ...targets.flatMap((path) => queries.map((query) => single("DELETE", `${path}?dryRun=All&${query}`))),
    ...others.flatMap((path) =>
      [...policies, "uid=other", "resourceVersion=1"].map((query) => single("DELETE", `${path}?dryRun=All&${query}`))
    ),
    ...options.map((body) => single("DELETE", `${targets[0]}?propagationPolicy=x`, { ...body, dryRun: ["All"] })),
    ...["{", "[]", "a: b"].map((body) => single("DELETE", `${core}/configmaps/absent`, body)),
  ].map((each) => only(marks, each)),
  ...[{}, { preconditions: { uid: "$UID", resourceVersion: "$VERSION" } }].flatMap((body) =>
    ["", "?dryRun=All"].map((query) => {
      const name = uniqueName();
      const path = `${scratch}/configmaps`;
      const remove = request("DELETE", `${path}/${name}${query}`, body);
      return sequence(request("POST", path, { metadata: { name } }), remove, request("GET", `${path}/${name}`));
    })
  ),
  ...graces.flatMap((first) =>
    graces.map((second) =>
      twice(
        `${scratch}/pods`,
        (name) => pod(name, { nodeName: "n", terminationGracePeriodSeconds: 300 }),
        first,
        second,
      )
    )
  ),
  ...policies.flatMap((first) =>
    policies.flatMap((second) => [
      twice(`${scratch}/configmaps`, (name) => ({ metadata: { name } }), first, second),
      twice("/api/v1/namespaces", (name) => ({ metadata: { name } }), first, second),
    ])
  ),
  ...["", "labelSelector=tier=db", "labelSelector=(", "fieldSelector=metadata.name=a", "fieldSelector=x=y", "limit=1"]
    .concat(
      "propagationPolicy=x",
      "uid=other&labelSelector=rank=1",
      "resourceVersionMatch=Exact",
      "watch=true",
      "continue=x",
    )
    .map((query) => single("DELETE", `${core}/configmaps?dryRun=All&${query}`)),
  ...comparable.map((info) => single("DELETE", `${pathOf(info, "requests")}?dryRun=All&labelSelector=requests-absent`)),
];
