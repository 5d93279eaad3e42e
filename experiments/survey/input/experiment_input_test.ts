import assert from "node:assert/strict";
import { uncheckedInput } from "../../input/testing.ts";
import { plainCluster } from "../of_files.ts";
import { service } from "../testing.ts";
import { experimentInputOf, type ReadInput } from "./experiment_input.ts";

Deno.test("an experiment names the survey's input, or a copy of what is piped, live, changed or secret", async () => {
  const read = uncheckedInput([service()]);
  const base = {
    paths: ["a.yaml"],
    read,
    dump: read,
    plain: await plainCluster({}),
    fields: {},
    pathOf: (path: string) => `../${path}`,
  };
  const manifests = ["../a.yaml"];
  const options = { namespace: "shop", releaseName: "r", set: ["replicas=3"], recursive: true };
  const piped = "piped-manifests.yaml";
  const rendered = "rendered-manifests.yaml";
  const from = "input/cluster.yaml";
  const cases: [Partial<ReadInput>, fields: object, copies: string[]][] = [
    [{}, { manifests }, []],
    [{ options: { ...options, values: ["v"] } }, { manifests, ...options, values: ["../v"] }, []],
    [{ options: { releaseName: "r", set: ["replicas=3", "password=hunter2"] } }, { manifests: [rendered] }, [rendered]],
    [{ options: { values: ["v", "-"] } }, { manifests: [rendered] }, [rendered]],
    [{ paths: ["-", "b", "a.yaml"], streams: new Set(["a.yaml"]) }, { manifests: ["../b", piped] }, [piped]],
    [{ paths: [], source: { file: "dump" } }, { from: "../dump" }, []],
    [{ source: { file: "-" } }, { manifests, from }, [from]],
    [{ source: { kubeconfig: "config" } }, { manifests, from }, [from]],
    [{ source: { file: "dump" }, deleted: read.objects }, { manifests, from }, [from]],
  ];
  for (const [changes, ...expected] of cases) {
    const { clusterFields, files } = experimentInputOf({ ...base, ...changes }, []);
    assert.deepEqual([clusterFields, Object.keys(files)], expected);
    for (const text of Object.values(files)) assert.match(text, /kind: Service/);
  }
});
