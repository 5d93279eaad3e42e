import assert from "node:assert/strict";
import { ScratchHome, specText } from "../cluster/testing.ts";
import { chosenCluster } from "./chosen_cluster.ts";
import { leafVerbs } from "./verbs/testing.ts";

function homeWith(names: readonly string[], current = ""): ScratchHome {
  const specs = names.map((name) => [`${name}/cluster.json`, specText(name)]);
  return new ScratchHome({ ...Object.fromEntries(specs), kubeconfig: `current-context: "${current}"\n` });
}

Deno.test('chosenCluster() picks the named cluster, else "default", else the only one, else kubectl\'s current context', async () => {
  const cases: readonly [string[], string, string][] = [
    [[], "", "default"],
    [["apps"], "", "apps"],
    [["apps", "default"], "sauropod-apps", "default"],
    [["apps", "web"], "sauropod-web", "web"],
    [["apps", "web"], "production", "default"],
  ];
  for (const [names, current, expected] of cases) {
    using _home = homeWith(names, current);
    assert.equal(await chosenCluster("default", new Map()), expected);
    assert.equal(await chosenCluster("default", new Map([["name", "flag"]])), "default");
  }
});

Deno.test("chosenCluster() does not fall back to a healthy cluster when another one's cluster.json is corrupt", async () => {
  for (const damaged of ["default", "apps"]) {
    using _home = new ScratchHome({
      [`${damaged}/cluster.json`]: "{",
      [`${damaged}/pki/sa.key`]: "",
      "web/cluster.json": specText("web"),
    });
    assert.equal(await chosenCluster("default", new Map()), "default");
  }
});

Deno.test('chosenCluster() still picks "default" when that cluster\'s directory was renamed or is half removed', async () => {
  for (const spec of ["default/cluster.json", "default/cluster.json.removed"]) {
    const kubeconfig = "current-context: sauropod-web\n";
    using _home = new ScratchHome({ [spec]: specText("apps"), "web/cluster.json": specText("web"), kubeconfig });
    assert.equal(await chosenCluster("default", new Map()), "default");
  }
});

Deno.test("destructive CLI commands fail without --name instead of picking the only existing cluster", async () => {
  using _home = homeWith(["apps"], "sauropod-apps");
  const destroying = leafVerbs().filter(({ words, verb }) =>
    "name" in verb.flags && /remove|delete|disable|replace|drain|scale|leave|recover/.test(words.join(" "))
  );
  assert.ok(destroying.length >= 9);
  for (const { verb } of destroying) {
    await assert.rejects(
      verb.run({ name: "default" }, new Map()),
      /No (cluster|federation) named "default"/,
      verb.name,
    );
  }
});
