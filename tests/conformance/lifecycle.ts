import assert from "node:assert/strict";
import { apiVersionOf, type ResourceInfo, resources } from "../../api/resources.ts";
import { kindOf } from "../../api/kinds/mod.ts";
import type { Api, Loose, Reply } from "./api.ts";
import { eventually } from "./eventually.ts";
import { contentEdits, type Edits, statusEdits } from "./lifecycle_edits.ts";

export function good(reply: Reply, code: number, what: string): Loose {
  assert.equal(reply.code, code, `${what}: ${JSON.stringify(reply.body).slice(0, 500)}`);
  return reply.body;
}

export function infoOf(resource: string, group?: string): ResourceInfo {
  const info = resources.find((it) => it.resource === resource && (group === undefined || it.group === group));
  assert.ok(info !== undefined, `${resource} is served`);
  return info;
}

export function pathIn(info: ResourceInfo, namespace: string, name = ""): string {
  const root = info.group === "" ? `/api/${info.version}` : `/apis/${info.group}/${info.version}`;
  const place = info.namespaced ? `${root}/namespaces/${namespace}` : root;
  return `${place}/${info.resource}${name === "" ? "" : `/${encodeURIComponent(name)}`}`;
}

/** The least object of a kind. @param name its own unless the kind prescribes one @param label the check's namespace */
export function sample(info: ResourceInfo, name: string, label: string, example: Loose = kindOf(info).example): Loose {
  const { metadata, ...rest } = example;
  // An Event is about something in its own namespace.
  if (info.resource === "events") Object.assign(rest, { involvedObject: { namespace: label } });
  return structuredClone({
    apiVersion: apiVersionOf(info),
    kind: info.kind,
    metadata: { name, labels: { conformance: label }, ...(metadata as Loose ?? {}) },
    ...rest,
  });
}

export const merge = { contentType: "application/merge-patch+json" };
export const apply = { contentType: "application/apply-patch+yaml" };

/** The next event that is neither a bookmark nor a repeated change. */
async function event(events: { next(): Promise<Loose> }, type: string, name: string): Promise<void> {
  for (;;) {
    const it = await events.next();
    assert.ok(it !== null, `the watch ended before ${type} ${name}`);
    if (it.type === type && it.object.metadata.name === name) return;
    assert.ok(it.type === "MODIFIED" || it.type === "BOOKMARK", `${it.type} where ${type} ${name} was due`);
  }
}

/** Reads, changes and replaces an object, again after a conflict with a controller. */
export function update(api: Api, path: string, change: (object: Loose) => unknown): Promise<Loose> {
  return eventually(`an update of ${path}`, async () => {
    const object = good(await api.call("GET", path), 200, `get ${path}`);
    change(object);
    const reply = await api.call("PUT", path, object);
    return reply.code !== 409 && good(reply, 200, `update ${path}`);
  });
}

/**
 * Patches and then updates an object or its subresource, and asserts that each change was stored. It asserts that by the
 * new resourceVersion rather than by reading, because a controller may undo a change of the status at once.
 */
export async function edit(api: Api, path: string, [patch, fields]: Edits): Promise<void> {
  const before = good(await api.call("GET", path), 200, `get ${path}`);
  const patched = good(await api.call("PATCH", path, patch, merge), 200, `patch ${path}`);
  assert.partialDeepStrictEqual(patched, patch);
  assert.notEqual(patched.metadata.resourceVersion, before.metadata.resourceVersion, `the patch of ${path} is lost`);
  let read = "";
  const updated = await update(api, path, (object) => {
    read = object.metadata.resourceVersion;
    for (const [key, value] of Object.entries<Loose>(fields)) {
      object[key] = value?.constructor === Object ? { ...object[key], ...value } : value;
    }
  });
  assert.partialDeepStrictEqual(updated, fields);
  assert.notEqual(updated.metadata.resourceVersion, read, `the update of ${path} is lost`);
}

/** Runs the suite's API operations on a kind. @param example the content of its objects */
export async function lifecycle(
  api: Api,
  namespace: string,
  info: ResourceInfo,
  example: Loose = kindOf(info).example,
): Promise<void> {
  await discovered(api, info);
  const label = namespace;
  const name = `life-${namespace}`;
  const collection = pathIn(info, namespace);
  const selected = `${collection}?labelSelector=conformance=${label}`;
  const before = good(await api.call("GET", selected), 200, "list");
  const from = before.metadata.resourceVersion;
  const events = await api.watch(`${selected}&watch=true&resourceVersion=${from}&timeoutSeconds=60`);
  try {
    const object = sample(info, name, label, example);
    const path = pathIn(info, namespace, object.metadata.name);
    const made = good(await api.call("POST", collection, object), 201, "create");
    assert.deepEqual(good(await api.call("GET", path), 200, "get").metadata.uid, made.metadata.uid);
    await event(events, "ADDED", object.metadata.name);
    const [patch = {}, fields = {}] = contentEdits[info.resource] ?? [];
    const metadata = { annotations: { p: "1", u: "1" } };
    await edit(api, path, [{ ...patch, metadata: { annotations: { p: "1" } } }, { ...fields, metadata }]);
    assert.equal((await api.call("PUT", path, made)).code, 409, "an update of an old version");
    const everywhere = `${pathIn({ ...info, namespaced: false }, "")}?labelSelector=conformance=${label}`;
    for (const list of [selected, everywhere]) {
      const { items } = good(await api.call("GET", list), 200, "list by label");
      assert.equal(items.length, 1, list);
      assert.partialDeepStrictEqual(items[0], { ...fields, metadata });
    }
    const config = {
      apiVersion: object.apiVersion,
      kind: object.kind,
      metadata: { name: object.metadata.name, annotations: { a: "1" } },
    };
    const applied = good(await api.call("PATCH", `${path}?fieldManager=conformance`, config, apply), 200, "apply");
    assert.deepEqual([applied.metadata.annotations.p, applied.metadata.annotations.a], ["1", "1"]);
    await event(events, "MODIFIED", object.metadata.name);
    if (info.subresources.includes("status")) await status(api, path, info);
    const options = { gracePeriodSeconds: 0, propagationPolicy: "Background" };
    good(await api.call("DELETE", path, options), 200, "delete");
    await event(events, "DELETED", object.metadata.name);
    assert.equal((await api.call("GET", path)).code, 404, "get of the deleted");
    await collected(api, namespace, info, example);
  } finally {
    await events.close();
  }
}

export async function discovered(api: Api, info: ResourceInfo): Promise<void> {
  const version = apiVersionOf(info);
  if (info.group !== "") {
    const { groups } = good(await api.call("GET", "/apis"), 200, "/apis");
    const group = groups.find((it: Loose) => it.name === info.group);
    assert.ok(group?.versions.some((it: Loose) => it.groupVersion === version), `${version} in /apis`);
    const own = good(await api.call("GET", `/apis/${info.group}`), 200, `/apis/${info.group}`);
    assert.ok(own.versions.some((it: Loose) => it.groupVersion === version));
  }
  const root = info.group === "" ? `/api/${info.version}` : `/apis/${version}`;
  const list = good(await api.call("GET", root), 200, root);
  const found = list.resources.find((it: Loose) => it.name === info.resource);
  for (const verb of ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"]) {
    assert.ok(found?.verbs.includes(verb), `${info.resource} has ${verb}`);
  }
  for (const name of info.subresources.map((it) => `${info.resource}/${it}`)) {
    assert.ok(list.resources.some((it: Loose) => it.name === name), `${name} is discovered`);
  }
}

/** Reads, patches and updates the status of the object at `path`. */
export async function status(api: Api, path: string, info: ResourceInfo): Promise<void> {
  const lastTransitionTime = "2026-01-01T00:00:00Z";
  const [first, second] = statusEdits[info.resource] ?? ["StatusPatched", "StatusUpdated"].map((type) => ({
    conditions: [{ type, status: "True", reason: "E2E", message: "m", lastTransitionTime }],
  }));
  await edit(api, `${path}/status`, [{ status: first }, { status: second }]);
}

async function collected(api: Api, namespace: string, info: ResourceInfo, example: Loose): Promise<void> {
  const collection = pathIn(info, namespace);
  const selected = `${collection}?labelSelector=conformance=${namespace}`;
  // Kinds whose name is prescribed have one object at most.
  const fixed = example.metadata?.name !== undefined;
  for (const suffix of fixed ? [""] : ["-a", "-b", "-c"]) {
    const object = sample(info, `many-${namespace}${suffix}`, namespace, example);
    good(await api.call("POST", collection, object), 201, "create");
  }
  const spared = pathIn(info, namespace, `spared-${namespace}`);
  if (!fixed) {
    const object = sample(info, `spared-${namespace}`, namespace, example);
    object.metadata.labels = {};
    good(await api.call("POST", collection, object), 201, "create");
  }
  assert.equal(good(await api.call("GET", selected), 200, "list").items.length, fixed ? 1 : 3);
  good(
    await api.call("DELETE", selected, { gracePeriodSeconds: 0, propagationPolicy: "Background" }),
    200,
    "delete all",
  );
  const left = async (): Promise<Loose[]> => good(await api.call("GET", selected), 200, "list").items;
  for (const { metadata } of await left()) assert.ok(metadata.finalizers?.length > 0, `nothing holds ${metadata.name}`);
  await eventually("finalizers go", async () => (await left()).length === 0);
  if (fixed) return;
  const { metadata } = good(await api.call("GET", spared), 200, "the object that the selector spares");
  assert.equal(metadata.deletionTimestamp, undefined);
  good(await api.call("DELETE", spared), 200, "delete");
}
