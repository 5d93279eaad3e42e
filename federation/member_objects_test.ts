import assert from "node:assert/strict";
import type { ObjectMeta } from "../api/meta.ts";
import { configMaps, type ResourceInfo } from "../api/resources.ts";
import { errorFromBody } from "../api/status.ts";
import type { RestClient } from "../client/mod.ts";
import { conflictAnnotation, hubLabel, managedLabel, templateUidAnnotation } from "./core/names.ts";
import { hubLease } from "./core/ownership.ts";
import { MemberObjects } from "./member_objects.ts";
import type { Template } from "./types.ts";

function configMap(metadata: ObjectMeta = {}): Template {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "team", uid: "seen", ...metadata } };
}

function memberWith(client: object): MemberObjects {
  return new MemberObjects(client as RestClient, "own");
}

Deno.test("MemberObjects.delete() deletes from a member cluster with a UID precondition, and ignores only NotFound", async () => {
  const calls: unknown[] = [];
  await memberWith({ delete: async (...args: unknown[]) => void calls.push(args) }).delete(configMaps, configMap());
  const options = { propagationPolicy: "Background", preconditions: { uid: "seen" } };
  assert.deepEqual(calls, [[configMaps, "a", "team", options]]);

  const deleteWith = (code: number) =>
    memberWith({ delete: () => Promise.reject(errorFromBody(code, undefined)) }).delete(configMaps, configMap());
  await deleteWith(404);
  await assert.rejects(deleteWith(409));
});

Deno.test("MemberObjects.release() removes the federation's ownership labels and annotation, with a UID precondition", async () => {
  const patches: { metadata: Record<string, Record<string, unknown>> }[] = [];
  const patch = async (_info: unknown, _name: unknown, _type: unknown, body: typeof patches[0]) => patches.push(body);
  await memberWith({ patch }).release(configMaps, configMap());
  const { uid, labels, annotations } = patches[0]?.metadata ?? {};
  assert.deepEqual([uid, labels], ["seen", { [managedLabel]: null, [hubLabel]: null }]);
  assert.equal(annotations?.[templateUidAnnotation], null);
});

Deno.test("an existing object in a member cluster is overwritten only on request, and never if another live federation owns it", async () => {
  const member = memberWith({
    get: async (_: ResourceInfo, name: string) =>
      [hubLease("own").name, hubLease("live").name].includes(name) ? {} : Promise.reject(errorFromBody(404, undefined)),
  });
  const overwriting = configMap({ annotations: { [conflictAnnotation]: "overwrite" } });
  const ofHub = (id: string) => member.conflictWith(configMap({ labels: { [hubLabel]: id } }), overwriting);
  assert.match(await member.conflictWith(configMap(), configMap()) ?? "", /not Overwrite/);
  assert.match(await ofHub("live") ?? "", /managed by another hub/);
  assert.deepEqual([await ofHub("own"), await ofHub("gone")], [undefined, undefined]);
});
