import { type Case, single } from "./case.ts";
import { apps, core } from "./fixtures.ts";

const json = "application/json";
const yaml = "application/yaml";
const protobuf = "application/vnd.kubernetes.protobuf";
const as = (kind: string, type = json, version = "v1") => `${type};as=${kind};g=meta.k8s.io;v=${version}`;

const accepts = [
  ...["", "*/*", "application/*", json, yaml, protobuf, "text/html", "text/*", "application/cbor", "nonsense"],
  ...[`text/html, ${yaml}`, `${json};q=0.5, ${yaml}`, `${json};q=0`, `*/*, ${yaml}`, `${json};charset=utf-8`],
  ...[`${json};stream=watch`, `${json};pretty=1`, `${json};as=Table`, `${json};g=meta.k8s.io`, `${json};sv=v9`],
  ...["Table", "PartialObjectMetadata", "PartialObjectMetadataList"]
    .flatMap((kind) => [as(kind), as(kind, yaml), as(kind, protobuf), as(kind, json, "v1beta1"), as(kind, json, "v2")]),
  ...[as("Unknown"), `${as("Unknown")}, ${json}`],
];

const maps = `${core}/configmaps`;
const created = { metadata: { name: "new" } };

export const headers: readonly Case[] = [
  ...accepts.flatMap((accept) =>
    [`${maps}/a`, `${maps}?limit=1`, `${maps}/absent`].map((path) => single("GET", path, undefined, { accept }))
  ),
  ...[yaml, protobuf, "text/html", as("Table"), as("PartialObjectMetadata"), as("PartialObjectMetadataList")]
    .flatMap((accept) => [
      single("POST", `${maps}?dryRun=All`, created, { accept }),
      single("DELETE", `${maps}/a?dryRun=All`, undefined, { accept }),
      single("DELETE", `${maps}?dryRun=All&labelSelector=rank=1`, undefined, { accept }),
      ...[`${apps}/deployments/a/scale`, "/apis/batch", "/apis/node.k8s.io/v1"]
        .map((path) => single("GET", path, undefined, { accept })),
    ]),
  ...["None", "Metadata", "Object", "", "none"].flatMap((include) =>
    [json, as("Table")].flatMap((accept) =>
      [`${maps}/a`, maps].map((path) => single("GET", `${path}?includeObject=${include}`, undefined, { accept }))
    )
  ),
  single("POST", "/apis/rbac.authorization.k8s.io/v1/clusterroles?dryRun=All", created, { accept: yaml }),
  single("GET", `${apps}/daemonsets`, undefined, { accept: as("PartialObjectMetadataList") }),
  ...["", `${json}; charset=utf-8`, "APPLICATION/JSON", yaml, protobuf, "text/plain", "text/yaml", "application/cbor"]
    .flatMap((type) =>
      [created, "metadata:\n  name: new\n"].map((body) =>
        single("POST", `${maps}?dryRun=All`, body, { "content-type": type })
      )
    ),
  ...["", "tool/1.0 (linux)", "a b", "/x"].map((agent) =>
    single("POST", `${maps}?dryRun=All`, { ...created, data: { a: "b" } }, { "user-agent": agent })
  ),
  ...[
    `${maps}/a`,
    maps,
    core,
    `${maps}/a/unknown`,
    `${core}/unknown`,
    "/api/v1/nodes",
    "/apis/unknown/v1/things",
    "/unknown",
  ]
    .map((path) => single("GET", path, undefined, { "impersonate-user": "nobody" })),
];
