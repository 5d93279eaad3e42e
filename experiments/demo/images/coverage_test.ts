import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { Container, PodSpec } from "../../../api/gen/types.ts";
import { must } from "../../../base/assert.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { emptiedSourcesOf, ignoredSettingsOf, obstacleOf } from "./coverage.ts";
import { findImage } from "./images.ts";

type Case = readonly [container: Partial<Container>, pod: Partial<PodSpec>, expected?: RegExp];

const image = must(findImage("nginx"), "nginx is modelled");

function check(cases: readonly Case[], textOf: (spec: PodSpec, container: Container) => string): void {
  for (const [fields, pod, expected = /^$/] of cases) {
    const container = { name: "main", image: "nginx", ...fields };
    match(textOf({ ...pod, containers: [container] }, container), expected, JSON.stringify([fields, pod]));
  }
}

Deno.test("an object counts as emptied if it has values, and all of them are empty", () => {
  const data = { none: {}, some: { a: "", b: "text" }, all: { a: "", b: "" } };
  equal([...emptiedSourcesOf(Object.entries(data).map(([name, data]) => objectOf("v1", "Secret", name, { data })))], [
    "Secret/all",
  ]);
});

Deno.test("nothing runs in a container with a probe that the model cannot send, or with emptied settings", () => {
  const volumes = [{ name: "kept", secret: { secretName: "kept" } }, { name: "emptied", secret: { secretName: "a" } }];
  const mounting = (...names: string[]) => ({ volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })) });
  check([
    [{ livenessProbe: { httpGet: { port: 80, scheme: "HTTP" } } }, {}],
    [{ livenessProbe: { httpGet: { port: 80, scheme: "HTTPS" } } }, {}, /a probe/],
    [{ readinessProbe: { tcpSocket: { port: 80, host: "a" } } }, {}, /a probe/],
    [{ startupProbe: { grpc: { port: 80 } } }, {}, /a probe/],
    [mounting("kept"), { volumes }],
    [mounting("kept", "emptied"), { volumes }, /the export has removed/],
    [{ args: ["redacted-1"] }, {}, /the export has removed/],
  ], (spec, container) => obstacleOf({ spec }, container, new Set(["Secret/a"])) ?? "");
});

Deno.test("a setting is named as ignored only if it could change a real container's fate", () => {
  const limited = (bytes: number) => ({ resources: { limits: { memory: `${bytes}` } } });
  const safeBytes = image.safeMebibytes * 2 ** 20;
  const dropping = { capabilities: { drop: ["ALL"] } };
  const onHost = (path: string, type = "") => ({ volumes: [{ name: "v", hostPath: { path, type } }] });
  const mountAt = (mountPath: string) => ({ volumeMounts: [{ name: "v", mountPath }] });
  check([
    [limited(safeBytes), {}],
    [limited(safeBytes - 1), {}, /^the use of memory/],
    [{ securityContext: dropping }, { securityContext: { runAsUser: 1 } }],
    [{ securityContext: dropping }, {}, /^the loss of root's capabilities$/],
    [{ securityContext: { seccompProfile: { type: "Localhost" } } }, {}, /^a seccomp profile/],
    [{}, { hostPID: false }],
    [{}, { hostPID: true, hostUsers: false }, /^the field spec.hostPID,the field spec.hostUsers$/],
    [{}, onHost("/data", "DirectoryOrCreate")],
    [{}, onHost("/data", "File"), /^the node's own content/],
    [{}, onHost("/var/log"), /^the node's own content/],
    [{}, { volumes: [{ name: "v", emptyDir: { sizeLimit: "1Gi" } }] }, /^the sizeLimit/],
    [mountAt("/etc/nginx/conf.d"), {}],
    [mountAt("/etc"), {}, /^a volume at \/etc$/],
    [mountAt("/usr/local/bin/a"), {}, /^a volume at/],
  ], (spec, container) => ignoredSettingsOf({ spec }, container, image).join());
});
