import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { clusterInfo, lacksLastLogs, readDumpText } from "./cluster_info.ts";
import { listMetadataOf } from "./completeness.ts";
import { missingPodsOf, systemNamespaces } from "./gaps.ts";

const list = (kind: string, items: object[] = [], metadata?: object) =>
  JSON.stringify({ kind: `${kind}List`, apiVersion: "v1", metadata, items }, null, 2) + "\n";
const marker = (word: string, namespace: string) => `==== ${word} logs for container c of pod ${namespace}/a ====\n`;
const log = (namespace: string) => marker("START", namespace) + marker("END", namespace);
const nodes = list("Node");

/** Returns the lists of a namespace with one event and one pod, or of an empty one for "". */
function section(namespace: string): string {
  const listOf = (kind: string, name: string) =>
    list(kind, namespace === "" ? [] : [objectOf("v1", kind, name, { metadata: { namespace } })]);
  return listOf("Event", "started") + listOf("Pod", "a");
}

function read(text: string): { kinds: unknown[]; missing: string[]; isListed: boolean | undefined } {
  const { objects, finish } = readDumpText("dump", text);
  const kinds = [...objects].map(({ object }) => object.kind);
  const finished = finish?.() ?? assert.fail();
  return { kinds, missing: missingPodsOf(finished), isListed: finished.isListed };
}

Deno.test("a cluster-info dump is complete if its sections are sorted and may cover every system namespace", () => {
  const cases: [readonly string[], isComplete: boolean][] = [
    [systemNamespaces, true],
    [["app", "default", "", "", "kube-system", "zoo", ""], true],
    [["", "default", "", "", "kube-system"], true],
    [["", "", "", "", ""], true],
    [["kube-system", "default"], false],
    [["default", "", "kube-system"], false],
    [["default", "", ""], false],
    [["a", "b", "c", "d"], false],
    [["zoo", "", "", "", ""], false],
    [["", "", "", "default", "kube-system"], false],
    [[...systemNamespaces, "app"], false],
    [[...systemNamespaces, "kube-system"], false],
  ];
  for (const [names, isComplete] of cases) {
    const covered = names.filter(Boolean).join(", ");
    const expected = isComplete ? /^$/ : new RegExp(`only some namespaces \\(${covered}\\)`);
    assert.match(read(nodes + names.map(section).join("")).missing.join(), expected, names.join());
  }
});

Deno.test("a cluster-info dump ends early within a log, before a list of pods, or before its last logs", () => {
  const whole = nodes + systemNamespaces.map((name) => section(name) + log(name)).join("");
  for (const end of ["", list("")]) assert.deepEqual(read(whole + end).missing, []);
  for (const end of [marker("START", "kube-system"), list("Event"), section("zoo")]) {
    assert.deepEqual(read(whole + end).missing, [clusterInfo.cutOff.text], end);
  }
});

Deno.test("events are skipped only if the logs or the first two lists show a cluster-info dump", () => {
  const shop = section("shop");
  for (const text of [nodes + shop, shop + log("shop"), shop + marker("START", "shop")]) {
    assert.deepEqual(read(text).kinds, ["Pod"], text);
  }
  for (const text of [shop, list("Service") + shop, nodes + list("Service") + shop]) {
    assert.deepEqual(read(text).kinds, ["Event", "Pod"], text);
  }
});

Deno.test("a file counts as listed if one of its lists says so", () => {
  assert.equal(read(list("")).isListed, false);
  assert.equal(read(list("") + list("", [], listMetadataOf({ isListed: true }))).isListed, true);
});

Deno.test("lacksLastLogs() tells an interrupted kubectl from logs that were removed", () => {
  const cases: [logged: string[], boolean][] = [
    [[], false],
    [["a"], false],
    [["a", "b"], true],
    [["a", "b", "c"], true],
    [["a", "b", "c", "d"], false],
  ];
  for (const [logged, expected] of cases) {
    assert.equal(lacksLastLogs([["a", "b"], ["c", "d"]], new Set(logged)), expected, logged.join());
  }
  assert.equal(lacksLastLogs([["a"]], new Set()), false);
});
