import type { CustomResourceDefinition, V1beta1StorageVersionMigration } from "../../../api/gen/types.ts";
import * as r from "../../../api/resources.ts";
import type { Stage } from "./stage.ts";

const figs = r.defineResource("example.com", "v1", "Fig", "figs");

function versions(stored: string) {
  const schema = { openAPIV3Schema: { type: "object" } };
  return ["v1", "v2"].map((name) => ({ name, served: true, storage: name === stored, schema }));
}

export async function migration({ truth, make, change, reach, end, insist }: Stage): Promise<void> {
  const { group, resource, kind } = figs;
  const name = `${resource}.${group}`;
  const status = () => truth.get<CustomResourceDefinition>(r.customResourceDefinitions, name)?.status;
  const atRest = () => truth.list(figs).map(({ apiVersion = "" }) => apiVersion.slice(-2));
  const phase = () =>
    truth.get<V1beta1StorageVersionMigration>(r.storageVersionMigrations, "figs")?.status?.conditions?.flatMap((it) =>
      it.status === "True" ? it.type : []
    );
  await make(r.customResourceDefinitions, name, {
    spec: { group, scope: "Namespaced", names: { kind, plural: resource }, versions: versions("v1") },
  });
  await reach("the kind", () => status()?.acceptedNames?.kind, kind);
  for (const fig of ["a", "b", "c"]) await make(figs, fig);
  truth.on(
    r.customResourceDefinitions,
    () =>
      insist(
        atRest().every((it) => status()?.storedVersions?.includes(it)),
        "storedVersions names every version at rest",
      ),
  );
  await change(r.customResourceDefinitions, name, { spec: { versions: versions("v2") } });
  await make(r.storageVersionMigrations, "figs", { spec: { resource: { group, resource } } });
  await end("migration", () => [phase(), status()?.storedVersions, atRest()], [["Succeeded"], ["v2"], [
    "v2",
    "v2",
    "v2",
  ]]);
}
