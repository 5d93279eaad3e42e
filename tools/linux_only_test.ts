import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { linuxOnlyImportChains } from "./linux_only.ts";

Deno.test("linuxOnlyImportChains() reports import chains from portable entry points to Linux-only modules, except dynamic imports", () => {
  const edges = [
    { from: "mod.ts", to: "cluster/mod.ts" },
    { from: "cluster/mod.ts", to: "containers/launch/launcher.ts", dynamic: true },
    { from: "cluster/main.ts", to: "containers/images/mod.ts" },
    { from: "containers/images/mod.ts", to: "containers/launch/types.ts", typeOnly: true },
  ];
  deepEqual(linuxOnlyImportChains(edges), []);
  const wrong = { from: "cluster/mod.ts", to: "containers/network/mod.ts" };
  deepEqual(linuxOnlyImportChains([...edges, wrong]), [["mod.ts", "cluster/mod.ts", "containers/network/mod.ts"]]);
});
