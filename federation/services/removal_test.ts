import assert from "node:assert/strict";
import type { ResourceInfo } from "../../api/resources.ts";
import { errorFromBody } from "../../api/status.ts";
import type { RestClient } from "../../client/mod.ts";
import { hubLabel } from "../core/names.ts";
import { hubLease } from "../core/ownership.ts";
import { removeImports } from "./removal.ts";

const lease = hubLease("own").name;

/** Runs a removal in a member with Services of this hub, of another, and of an unknown one. Appends what it deletes. */
async function remove({ hasLease = true, failing = "" }, deleted: string[] = []): Promise<string[]> {
  const items = [
    { metadata: { name: "own", labels: { [hubLabel]: "own" } } },
    { metadata: { name: "other", labels: { [hubLabel]: "other" } } },
    { metadata: { name: "unlabelled" } },
  ];
  const fail = (code: number) => Promise.reject(errorFromBody(code, undefined));
  const client = {
    get: async () => hasLease ? {} : fail(404),
    list: async ({ kind }: ResourceInfo) => kind === "Service" ? { items } : fail(404),
    delete: async (_: ResourceInfo, name: string) => name === failing ? fail(503) : void deleted.push(name),
  };
  await removeImports(client as unknown as RestClient, "own");
  return deleted;
}

Deno.test("a federation's cleanup deletes its own ServiceImports, and ownerless ones only if it has no Lease in the cluster", async () => {
  assert.deepEqual(await remove({}), ["own", lease]);
  assert.deepEqual(await remove({ hasLease: false }), ["own", "unlabelled", lease]);
});

Deno.test("a federation's cleanup of ServiceImports keeps its Lease when a deletion fails, so that a retry deletes no others", async () => {
  const deleted: string[] = [];
  await assert.rejects(remove({ failing: "own" }, deleted));
  assert.deepEqual(deleted, []);
});
