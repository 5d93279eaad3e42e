import assert from "node:assert/strict";
import type { ConfigMap } from "../../../api/gen/types.ts";
import { configMaps, deployments, nodes } from "../../../api/resources.ts";
import { writeIdentities } from "../../host/pki/mod.ts";
import { ownVersions } from "../../host/supervisor/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { hostPlatform } from "../../system/mod.ts";
import { specOf } from "../../testing.ts";
import { clusterInfoConfigMap } from "../machines/mod.ts";
import { componentOf, joinedWorker, nodeOf, operationTest, threeMachines } from "../testing.ts";
import { rotateCertificates } from "./mod.ts";
import { publishTrust } from "./published.ts";

const warn = (line: string) => assert.fail(line);

operationTest(
  "the CAs of a cluster with other machines, a federation or another version are not rotated",
  {},
  async (cluster) => {
    const rotate = (fields: Partial<ClusterSpec>) =>
      rotateCertificates({ ...cluster.context, spec: specOf(fields) }, { dropsOldKeys: true, warn });
    for (const fields of [threeMachines, joinedWorker]) await assert.rejects(rotate(fields), /several machines/);
    await assert.rejects(rotate({ federation: { role: "hub", members: [] } }), /part of a federation/);
    cluster.status = { ...cluster.status, versions: { ...ownVersions, sauropod: "older" } };
    await assert.rejects(rotate({}), /another version/);
  },
);

operationTest(
  "a rotation of the CAs restarts all but the store at each step, and trusts the former CA until it is dropped",
  { listen: "127.0.0.1" },
  async (cluster) => {
    const { api, directory } = cluster;
    Deno.removeSync(`${directory}/pki`, { recursive: true });
    await writeIdentities(cluster.spec);
    const context = { ...cluster.context, platform: { ...cluster.platform, disk: hostPlatform.disk } };
    const rotate = (dropsOldKeys: boolean) => rotateCertificates(context, { dropsOldKeys, warn });
    const trusted = () => Deno.readTextFileSync(`${directory}/pki/ca.crt`);
    const former = trusted().trim();
    const rollouts = () => api.calls.filter((call) => call.startsWith("patch deployments"));
    for (const [name, image] of [["own", "sauropod.dev/dns"], ["other", "nginx"]] as const) {
      await api.client.create(deployments, {
        metadata: { name, namespace: "kube-system" },
        spec: { template: { spec: { containers: [{ image }, { image: "sidecar" }] } } },
      });
    }
    await api.client.create(configMaps, {
      metadata: clusterInfoConfigMap,
      data: { kubeconfig: "certificate-authority-data: AAAA" },
    });
    for (const node of [nodeOf("worker-1"), nodeOf("w", "w")]) await api.client.create(nodes, node);
    cluster.setComponents(componentOf("store-0"), componentOf("balancer"));
    await assert.rejects(rotate(false), /would lose access: w$/);
    await api.client.delete(nodes, "w");

    assert.deepEqual([await rotate(false), trusted().includes(former), cluster.actions.length], [true, true, 2]);
    assert.deepEqual([await rotate(true), trusted().includes(former)], [false, false]);
    assert.deepEqual(cluster.actions, Array(3).fill("balancer"));
    assert.deepEqual(rollouts(), Array(2).fill("patch deployments kube-system/own"));
    assert.equal(
      api.objects<ConfigMap>(configMaps)[0]?.data?.["kubeconfig"],
      `certificate-authority-data: ${btoa(trusted())}`,
    );
  },
);

operationTest("new CAs are published once every mutable kube-root-ca.crt has them", {
  controllers: ["-serviceaccount-token", "*"],
}, async (cluster) => {
  const add = (namespace: string, ca: string, immutable: boolean) =>
    cluster.api.client.create(configMaps, {
      metadata: { name: "kube-root-ca.crt", namespace },
      data: { "ca.crt": ca },
      immutable,
    });
  await cluster.write("pki/ca.crt", "new");
  await add("current", "new", false);
  await add("frozen", "old", true);
  await publishTrust(cluster.context, warn);
  await add("stale", "old", false);
  await assert.rejects(publishTrust(cluster.context, warn), /namespace stale was not updated/);
});
