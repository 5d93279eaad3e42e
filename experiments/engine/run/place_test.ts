import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { applyWithPlaces, type PlaceContext } from "./place.ts";
import { ScriptedCluster } from "./testing.ts";

Deno.test("only the manifest with the kind, namespace and name of a place is held back", async () => {
  using cluster = await ScriptedCluster.start();
  const objects = ["Deployment a web", "Service a web", "Deployment b web", "Deployment a db"].map((file) => {
    const [kind = "", namespace = "", name = ""] = file.split(" ");
    return { file, object: { kind, metadata: { namespace, name } } };
  });
  const apply: PlaceContext["apply"] = async (first) => {
    equal(first, objects.slice(1));
    throw new Error("The API refuses them.");
  };
  const place = { object: { resource: "deployments", namespace: "a", name: "web" }, target: "worker-1" } as const;
  await rejects(
    applyWithPlaces(objects, [place], { ...cluster, apply, signal: new AbortController().signal }),
    /The API refuses/,
  );
});
