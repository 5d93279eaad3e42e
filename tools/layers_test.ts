import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import { typeCheckCores } from "./check_cores.ts";
import { fileCycles, folderCycles } from "./circles.ts";
import { edgesOf, readGraph, violations } from "./layers.ts";
import { violatedImportRule } from "./import_rules.ts";

/** A repository of these files; removed afterwards. */
async function withRepository(files: Record<string, string>, use: (root: string) => Promise<void>): Promise<void> {
  const root = await Deno.realPath(await Deno.makeTempDir({ prefix: "layers-" }));
  try {
    for (const [path, text] of Object.entries(files)) {
      await Deno.mkdir(`${root}/${path}`.replace(/\/[^/]*$/, ""), { recursive: true });
      await Deno.writeTextFile(`${root}/${path}`, text);
    }
    await use(root);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

Deno.test("the layering check reports exactly the forbidden imports of a repository, each with its file and rule", async () => {
  const files = {
    "base/heap.ts": "export const heap = 1;",
    "api/meta.ts": `import "../base/heap.ts"; export interface Meta { name: string }`,
    "store/mod.ts": `export const store = 1;`,
    "store/raft/step.ts":
      `import "../../base/heap.ts"; import type { Meta } from "../../api/meta.ts"; export type M = Meta;`,
    "store/raft/step_test.ts": `import "node:assert/strict"; import "./step.ts";`,
    "scheduler/mod.ts": `await import("../store/mod.ts"); import "../api/meta.ts";`,
    "apiserver/mod.ts": `import "../store/mod.ts"; import "node:fs";`,
    "cluster/main.ts": `import "../scheduler/mod.ts"; import "../apiserver/mod.ts"; import "node:fs";`,
  };
  await withRepository(files, async (root) => {
    const found = violations(edgesOf(await readGraph(root), root));
    deepEqual(found.map(({ from, to }) => `${from} -> ${to}`).sort(), [
      "apiserver/mod.ts -> node:fs",
      "scheduler/mod.ts -> store/mod.ts",
      "store/raft/step.ts -> api/meta.ts",
    ]);
    match(found.find(({ from }) => from === "store/raft/step.ts")?.rule ?? "", /store core/);
  });
});

Deno.test("folderCycles() finds run-time import cycles between a package's folders, and reports the shortest one", async () => {
  const files = {
    "shop/till/open.ts": `import "../stock/count.ts"; export const open = 1;`,
    "shop/stock/count.ts": `import "../order.ts"; export interface Count { n: number }`,
    "shop/order.ts": `import "./till/open.ts";`,
    // Not in a circle: for its types, in a test, and from a package to another.
    "shop/shelf/full.ts": `import type { Count } from "../stock/count.ts"; export const full = (it: Count) => it.n;`,
    "shop/stock/more.ts": `import "../shelf/full.ts";`,
    "shop/shelf/full_test.ts": `import "../stock/more.ts";`,
    "yard/gate/lock.ts": `import "../../shop/shelf/full.ts";`,
    // Folders of a folder; files of one folder may know each other.
    "yard/barn/hay/bale.ts": `import "../oats/sack.ts"; import "./fork.ts";`,
    "yard/barn/hay/fork.ts": `import "./bale.ts";`,
    "yard/barn/oats/sack.ts": `import "../hay/fork.ts";`,
  };
  await withRepository(files, async (root) => {
    const found = folderCycles(edgesOf(await readGraph(root), root));
    deepEqual(found.map(({ folders }) => folders), [
      ["shop/order.ts", "shop/till", "shop/stock", "shop/order.ts"],
      ["yard/barn/hay", "yard/barn/oats", "yard/barn/hay"],
    ]);
    deepEqual(found[0]?.imports.map(({ from, to }) => `${from} -> ${to}`), [
      "shop/order.ts -> shop/till/open.ts",
      "shop/till/open.ts -> shop/stock/count.ts",
      "shop/stock/count.ts -> shop/order.ts",
    ]);
  });
});

Deno.test("the layering check accepts allowed imports between the repository's packages, and rejects forbidden ones", () => {
  const allowed: [string, string][] = [
    ["store/mvcc/index.ts", "base/bytes.ts"],
    ["store/mvcc/index.ts", "store/types.ts"],
    ["scheduler/core/cycle.ts", "api/meta.ts"],
    ["scheduler/hot/pack.ts", "asm/mod.ts"],
    ["apiserver/registry/create.ts", "store/types.ts"],
    ["cluster/entry/store.ts", "platform/deno/mod.ts"],
    ["store/replica_test.ts", "platform/sim/mod.ts"],
    ["cli/chaos_run.ts", "experiments/engine/clients/load.ts"],
    ["cli/up.ts", "cluster/operations/lifecycle/mod.ts"],
    ["cluster/entry/store.ts", "cluster/wiring/store.ts"],
    ["cluster/main.ts", "cli/frame.ts"],
    ["tests/sim/run.ts", "store/wal/segment.ts"],
    ["api/codec/yaml.ts", "npm:yaml@2.9.1"],
    ["store/wire.ts", "npm:@msgpack/msgpack@3.1.3"],
    ["kubelet/core/pod_test.ts", "node:assert/strict"],
  ];
  for (const [from, to] of allowed) equal(violatedImportRule({ from, to }), null, `${from} -> ${to}`);
  const forbidden: [string, string][] = [
    ["base/heap.ts", "api/meta.ts"],
    ["api/rules/pod.ts", "platform/mod.ts"],
    ["store/raft/step.ts", "platform/mod.ts"],
    ["store/raft/step.ts", "store/replica.ts"],
    ["store/replica.ts", "platform/deno/mod.ts"],
    ["store/replica.ts", "platform/sim/mod.ts"],
    ["apiserver/registry/create.ts", "store/mvcc/index.ts"],
    ["client/rest.ts", "apiserver/mod.ts"],
    ["kubelet/kubelet.ts", "proxy/mod.ts"],
    ["scheduler/core/cycle.ts", "asm/mod.ts"],
    ["controllers/core/job.ts", "client/mod.ts"],
    ["cluster/main.ts", "scheduler/core/cycle.ts"],
    ["client/rest.ts", "tests/fixtures.ts"],
    ["cli/up.ts", "cluster/operations/lifecycle/bring_up.ts"],
    ["cluster/host/pki/renewal.ts", "cluster/operations/backup/mod.ts"],
    ["cluster/operations/backup/save.ts", "cluster/loose.ts"],
    ["cluster/model/topology.ts", "experiments/engine/clients/load.ts"],
    ["cluster/directory/home.ts", "cli/output.ts"],
    ["cluster/model/topology.ts", "cluster/directory/home.ts"],
    ["experiments/engine/clients/load.ts", "cli/output.ts"],
    ["client/rest.ts", "client/testing.ts"],
    ["store/replica.ts", "npm:@msgpack/msgpack@3.1.3"],
    ["kubelet/kubelet.ts", "npm:yaml@2.9.1"],
    ["tools/x.ts", "jsr:@std/assert"],
    ["garage/mod.ts", "base/heap.ts"],
  ];
  for (const [from, to] of forbidden) ok(violatedImportRule({ from, to }) !== null, `${from} -> ${to}`);
});

Deno.test("only the abridged simulation and tests may import the apiserver's shortcuts", () => {
  const live = ["server", "mod", "registry/update", "watchcache/feed"].map((name) => `apiserver/${name}.ts`);
  const others = [
    "cluster/entry/apiserver.ts",
    "cluster/wiring/apiserver.ts",
    "cluster/sim/components.ts",
    "bench/a.ts",
  ];
  for (const from of [...live, ...others]) {
    for (const to of ["apiserver/abridged/mod.ts", "apiserver/abridged/routine_writes.ts"]) {
      match(violatedImportRule({ from, to, dynamic: true }) ?? "", /skips validation/, `${from} -> ${to}`);
    }
  }
  const throughSimulator = { from: "cluster/entry/apiserver.ts", to: "cluster/sim/abridged/control_plane.ts" };
  match(violatedImportRule(throughSimulator) ?? "", /live process/);
  for (
    const from of ["cluster/sim/abridged/control_plane.ts", "apiserver/abridged/a.ts", "tests/sim/oracle/oracle.ts"]
  ) {
    equal(violatedImportRule({ from, to: "apiserver/abridged/mod.ts" }), null, from);
  }
});

Deno.test("fileCycles() finds files that import each other's types", () => {
  const forth = { from: "cluster/model/a.ts", to: "cluster/model/b.ts" };
  const back = { from: forth.to, to: forth.from, typeOnly: true };
  equal(fileCycles([forth]).length, 0);
  equal(fileCycles([forth, back])[0]?.folders.join(" "), "cluster/model/a.ts cluster/model/b.ts cluster/model/a.ts");
});

Deno.test("typeCheckCores() rejects setTimeout and Deno APIs in a side-effect-free core/ folder, and accepts pure code", async () => {
  const files = {
    "good/core/a.ts": "export const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);",
    "bad/core/a.ts": "export const later = (): number => setTimeout(() => {}, 1);",
    "bad/core/b.ts": "export const pid = (): number => Deno.pid;",
  };
  await withRepository(files, async (root) => {
    equal((await typeCheckCores(root, ["good/core/a.ts"])).ok, true);
    const bad = await typeCheckCores(root, ["bad/core/a.ts", "bad/core/b.ts"]);
    equal(bad.ok, false);
    match(bad.output, /setTimeout/);
    match(bad.output, /Deno/);
  });
});
