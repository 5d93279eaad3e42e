import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { fromUtf8 } from "../../../base/bytes.ts";
import type { Transport } from "../../../client/types.ts";
import { applyObjects, isAbsent } from "./apply_objects.ts";
import { parseManifestText } from "./manifest_text.ts";

const inFile = (object: { apiVersion: string; kind: string; metadata: { name: string; namespace?: string } }) => ({
  object,
  file: "a.yaml",
});

Deno.test("applyObjects() waits for a newly defined kind, and names the objects that are rejected", async () => {
  let asked = 0;
  let slept = 0;
  const applied: string[] = [];
  const transport: Transport = async (path, { method }) => {
    if (method === "PATCH") {
      applied.push(path);
      if (path.includes("/bad")) return Response.json({ message: "spec: Required value" }, { status: 422 });
      return Response.json({});
    }
    if (path === "/api/v1") return Response.json({ resources: [{ name: "pods", kind: "Pod", namespaced: true }] });
    return ++asked < 3
      ? new Response("404 page not found", { status: 404 })
      : Response.json({ resources: [{ name: "wheels", kind: "Wheel", namespaced: false }] });
  };
  const timers = { schedule: () => ({ cancel() {} }), sleep: async () => void slept++ };
  const wheel = inFile({ apiVersion: "example.com/v1", kind: "Wheel", metadata: { name: "left" } });
  const pod = inFile({ apiVersion: "v1", kind: "Pod", metadata: { name: "p", namespace: "shop" } });
  await applyObjects([wheel, pod], transport, { timers });
  equal(applied.map((path) => path.split("?")[0]), [
    "/apis/example.com/v1/wheels/left",
    "/api/v1/namespaces/shop/pods/p",
  ]);
  equal(slept, 2);
  const bad = inFile({ apiVersion: "v1", kind: "Pod", metadata: { name: "bad" } });
  await rejects(applyObjects([bad], transport, { timers }), /Cannot apply Pod bad of a\.yaml: spec: Required value/);
  const unknown = inFile({ apiVersion: "v1", kind: "Pot", metadata: { name: "x" } });
  await rejects(applyObjects([unknown], transport, { timers }), /there is no kind Pot in v1/);
});

Deno.test("applyObjects() sends a manifest's 64-bit integers exactly", async () => {
  const manifest = '{"apiVersion":"a.example/v1","kind":"Wheel","metadata":{"name":"a"},"max":9223372036854775807}';
  let sent = "";
  const transport: Transport = async (_path, { body }) => {
    if (body !== undefined) sent = fromUtf8(body);
    return Response.json({ resources: [{ name: "wheels", kind: "Wheel", namespaced: false }] });
  };
  const timers = { schedule: () => ({ cancel() {} }), sleep: async () => {} };
  await applyObjects(parseManifestText(manifest).map((object) => ({ object, file: "a.yaml" })), transport, { timers });
  equal(sent, manifest);
});

Deno.test("isAbsent() takes only a 404 for absence, and throws if discovery or the read fails", async () => {
  const resources = [{ name: "pods", kind: "Pod", namespaced: true }];
  const check = (discovery: number, read: number) =>
    isAbsent(
      { apiVersion: "v1", kind: "Pod", metadata: { name: "p" } },
      async (path) =>
        path === "/api/v1"
          ? Response.json(discovery === 200 ? { resources } : {}, { status: discovery })
          : Response.json({}, { status: read }),
    );
  equal([await check(200, 200), await check(200, 404), await check(404, 200)], [false, true, true]);
  await rejects(check(503, 200), /status 503/);
  await rejects(check(200, 429), /status 429/);
});
