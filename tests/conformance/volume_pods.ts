import assert from "node:assert/strict";
import { equalJson } from "../../api/json_value.ts";
import { parseInteger } from "../../api/quantity.ts";
import { resources, securityContexts, type VolumeBehaviour, volumeBehaviours } from "./volume_behaviours.ts";
import { image, object, patient, type User } from "../e2e/storage_user.ts";

type Numbered = VolumeBehaviour & { readonly id: number };

const nodeName = "worker-2";

function dataOf(name: string, key: string): object[] {
  return [object("v1", "ConfigMap", name, { data: { key } }), object("v1", "Secret", name, { stringData: { key } })];
}

function podOf(name: VolumeBehaviour["pod"], own: readonly Numbered[]): object {
  const mountsOf = ({ id, volumes, mount }: Numbered) =>
    volumes.map((_, i) => ({ name: `v${id}-${i}`, mountPath: `/v/${id}/${i}`, ...mount }));
  const containers = [
    { name: "c", image, resources, volumeMounts: own.flatMap(mountsOf) },
    { name: "other", image, volumeMounts: own.filter(({ beside }) => beside).flatMap(mountsOf) },
  ];
  const volumes = own.flatMap(({ id, volumes }) => volumes.map((source, i) => ({ name: `v${id}-${i}`, ...source })));
  return object("v1", "Pod", name, {
    metadata: { name, labels: { key: "old" }, annotations: { key: "old" } },
    spec: { ...patient, nodeName, securityContext: securityContexts[name], containers, volumes },
  });
}

/** Returns each behaviour's output, by its name. */
async function observe(user: User, all: readonly Numbered[]): Promise<Record<string, string>> {
  const seen: Record<string, string> = {};
  for (const [pod, own] of Map.groupBy(all, ({ pod }) => pod)) {
    const lines = await user.sh(
      pod,
      own.map(({ id, script }) => `echo : $(set +e; cd /v/${id} 2>/dev/null; { ${script}; } 2>&1)`).join("\n"),
    );
    own.forEach(({ name }, i) => seen[name] = lines.split("\n")[i]?.slice(2) ?? "");
  }
  return seen;
}

/**
 * Checks every behaviour and makes the changes.
 * @param compare gets the outputs by name, before and after the changes
 * @return waits for the changes to show, which takes the kubelet a minute
 */
export async function checkVolumeBehaviours(
  user: User,
  compare: (seen: Record<string, string>, wanted: Record<string, string | undefined>) => void = assert.deepEqual,
): Promise<() => Promise<void>> {
  const { test } = user;
  const { cpu, memory } = JSON.parse(await user.field(`node/${nodeName}`, ".status.allocatable"));
  const all = volumeBehaviours({ cpu: parseInteger(cpu), memory: parseInteger(memory) }).map((each, id) => ({
    ...each,
    id,
  }));
  assert.equal(new Set(all.map(({ name }) => name)).size, 79, "the number that the docs give");
  await test.ok("create", "secret", "generic", "namesake", "--namespace=kube-public", "--from-literal=key=foreign");
  await user.apply(
    ...["plain", "changed", "deleted", "namesake"].flatMap((name) => dataOf(name, "old")),
    object("v1", "ConfigMap", "binary", { binaryData: { key: "3sr+AP8=" } }),
    ...[...Map.groupBy(all, ({ pod }) => pod)].map(([name, own]) => podOf(name, own)),
  );
  for (const { pod, id, beside } of all) {
    if (beside !== undefined) await user.sh(pod, `cd /v/${id}; ${beside}`, "other");
  }
  compare(await observe(user, all), Object.fromEntries(all.map(({ name, prints }) => [name, prints])));
  await user.apply(...dataOf("changed", "new"), ...dataOf("created", "new"));
  await test.ok("delete", "configmap,secret", "deleted");
  for (const verb of ["label", "annotate"]) await test.ok(verb, "pod", "relabelled", "key=new", "--overwrite");
  return async () => {
    const changing = all.filter(({ later }) => later !== undefined);
    const wanted = Object.fromEntries(changing.map(({ name, later }) => [name, later]));
    for (let tries = 0; tries < 90 && !equalJson(await observe(user, changing), wanted); tries++) {
      await new Promise((resolve) => setTimeout(resolve, 2_000));
    }
    compare(await observe(user, changing), wanted);
  };
}
