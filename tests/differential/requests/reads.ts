import { getPath } from "../../../api/json_value.ts";
import { type Case, combinations, only, parameters, request, sequence, single } from "./case.ts";
import { apps, core, scratch, uniqueName } from "./fixtures.ts";

const maps = `${core}/configmaps`;
const numbers = ["", "0", "1", "2", "3", "-1", "+1", "1.5", "x", " 1", "9223372036854775807", "9223372036854775808"];
const booleans = ["", "0", "1", "false", "False", "FALSE", "f", "true", "no", "x"];
const versions = ["", "0", "00", "1", "-1", "x", "1.0", "999999999", "18446744073709551616"];

function token(value: unknown): string {
  return btoa(JSON.stringify(value)).replace(/=+$/, "").replaceAll("+", "-").replaceAll("/", "_");
}

const v = "meta.k8s.io/v1";
const tokens = [
  ...["", "x", "!!!!", "e30=", token({}), token([]), token({ v: "v2", rv: 1, start: "a" })],
  ...[{ rv: 0, start: "a" }, { rv: -1 }, { rv: "1", start: "a" }].map((rest) => token({ v, ...rest })),
  ...["a\0", "/b", "../a", "a/../b", "a//b", "z"].map((start) => token({ v, rv: -1, start })),
];

/** `$VERSION` is the present revision. */
function afterList(query: string): Case {
  return sequence(request("GET", `${maps}?limit=1`), request("GET", `${maps}?${query}`));
}

export const lists: readonly Case[] = [
  ...parameters({
    limit: numbers,
    timeoutSeconds: ["", "0", "5", "x", "1.5"],
    timeout: ["", "5s", "1m0.5s", "0", "5", "x"],
    resourceVersion: versions,
    continue: tokens,
    watch: ["0", "false", "False", "FALSE"],
    allowWatchBookmarks: ["true", "x"],
    sendInitialEvents: booleans,
    pretty: ["true", "x"],
    unknown: ["1"],
  }).map((query) => single("GET", `${maps}?${query}`)),
  ...combinations({
    resourceVersion: [undefined, "0", "$VERSION"],
    resourceVersionMatch: [undefined, "Exact", "NotOlderThan", "exact"],
    limit: [undefined, "1"],
    continue: [undefined, "$CONTINUE"],
  }).map(afterList),
  ...["limit=1&limit=2", "limit=1&labelSelector=tier", "limit=1&fieldSelector=metadata.name=b", "limit=%zz", "a;b"]
    .map(afterList),
  afterList("continue=$CONTINUE&labelSelector=tier=db"),
  ...parameters({ resourceVersion: versions, watch: ["true"], limit: ["x"], export: ["true"], labelSelector: ["("] })
    .flatMap((query) => ["a", "absent"].map((name) => single("GET", `${maps}/${name}?${query}`))),
  ...[`${apps}/daemonsets`, `${core}/secrets`, "/api/v1/namespaces/requests-absent/pods"].map((it) =>
    single("GET", it)
  ),
];

/** With the events as a list. */
function watch({ name, run }: Case): Case {
  return {
    name,
    async run(server) {
      const response = await run(server);
      if (response.code !== 200) return response;
      const { body } = response;
      const events: unknown[] = typeof body !== "string"
        ? [body]
        : body.split("\n").filter((line) => line !== "").map((line) => JSON.parse(line));
      // When a bookmark is sent is up to the server.
      return { ...response, body: events.filter((event) => getPath(event, "type") !== "BOOKMARK") };
    },
  };
}

function changes(selector: string): Case {
  const name = uniqueName();
  const query = `fieldSelector=metadata.name=${name}&labelSelector=${selector}`;
  return watch({
    name: `the changes of an object that gains and loses a label, selected by "${selector}"`,
    async run(server) {
      const created = await server.send(request("POST", `${scratch}/configmaps`, { metadata: { name } }));
      const path = `${scratch}/configmaps/${name}`;
      for (const on of ["1", "2", null]) await server.send(request("PATCH", path, { metadata: { labels: { on } } }));
      await server.send(request("DELETE", path));
      const from = `resourceVersion=${getPath(created.body, "metadata", "resourceVersion")}`;
      return await server.send(request("GET", `${scratch}/configmaps?watch=1&timeoutSeconds=1&${query}&${from}`));
    },
  });
}

const table = "application/json;as=Table;g=meta.k8s.io;v=v1";
const brief = "timeoutSeconds=1";

export const watches: readonly Case[] = [
  ...booleans.map((value) => single("GET", `${maps}?${brief}&fieldSelector=metadata.name=a&watch=${value}`)),
  ...combinations({
    sendInitialEvents: [undefined, "true", "false"],
    resourceVersionMatch: [undefined, "Exact", "NotOlderThan"],
    resourceVersion: [undefined, "$VERSION"],
  }).map((query) => afterList(`watch=1&${brief}&fieldSelector=metadata.name=a&${query}`)),
  ...[
    "resourceVersion=x",
    "resourceVersion=0",
    "resourceVersion=999999999",
    "limit=1&resourceVersion=0",
    "continue=x",
    "labelSelector=(",
  ]
    .concat("fieldSelector=x=y", "sendInitialEvents=false&resourceVersionMatch=NotOlderThan&continue=x")
    .map((query) => single("GET", `${core}/secrets?watch=1&${brief}&${query}`)),
  ...["secrets?", "configmaps/a?", "configmaps/a?fieldSelector=metadata.name=b&", "configmaps/absent?"]
    .map((path) => single("GET", `/api/v1/watch/namespaces/requests/${path}${brief}`)),
  ...["application/json;stream=watch", "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1", "text/plain"]
    .map((accept) =>
      single("GET", `${maps}?watch=1&${brief}&resourceVersion=0&labelSelector=rank=1`, undefined, { accept })
    ),
].map(watch).concat(
  only(
    (event) => getPath(event, "object"),
    single("GET", `${maps}?watch=1&${brief}&resourceVersion=0&labelSelector=rank=1`, undefined, { accept: table }),
  ),
  ["", "on", "!on", "on=2"].map(changes),
);
