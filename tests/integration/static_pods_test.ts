import assert from "node:assert/strict";
import type { CoreV1Event } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { events, pods } from "../../api/resources.ts";
import { type RestClient, TransportError } from "../../client/mod.ts";
import { openHostRuntime, startKubelet } from "../../kubelet/mod.ts";
import {
  condition,
  getPod,
  kubeletConfig,
  nodePeer,
  probes,
  until,
  untilGone,
  withWorld,
  type World,
} from "./kubelet_world.ts";

function manifestOf(name: string, command: string): string {
  const containers = [{
    name: "c",
    image: "sauropod.dev/host:1",
    command: ["sh", "-c", `${command}; exec sleep 1000`],
  }];
  const spec = { terminationGracePeriodSeconds: 1, containers };
  return JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec });
}

/** A client of an API that can be gone. */
function interrupted(client: RestClient, api: { isThere: boolean }): RestClient {
  return new Proxy(client, {
    get(target, name, receiver) {
      const member: unknown = Reflect.get(target, name, receiver);
      if (typeof member !== "function") return member;
      return (...args: unknown[]) => {
        if (!api.isThere) throw new TransportError("notSent", "nobody answers");
        return Reflect.apply(member, target, args);
      };
    },
  });
}

function textOf(path: string): Promise<string> {
  return Deno.readTextFile(path).catch(() => "");
}

function runningUid(world: World): Promise<string | undefined> {
  return getPod(world, "web-worker-1").then(
    (pod) =>
      condition(pod, "Ready") === "True" ? pod.metadata?.annotations?.["kubernetes.io/config.mirror"] : undefined,
    () => undefined,
  );
}

Deno.test("a static pod runs without an apiserver, gets a mirror pod once one is up, and follows changes to its manifest", () =>
  withWorld(async (world) => {
    const api = { isThere: false };
    const directory = `${world.directory}/manifests`;
    const proof = `${world.directory}/proof`;
    await Deno.mkdir(directory);
    await Deno.writeTextFile(`${directory}/web.yaml`, manifestOf("web", `echo one >>${proof}`));
    await Deno.writeTextFile(`${directory}/broken.yaml`, "kind: Pod\n  apiVersion: v1");
    const config = kubeletConfig(world, { manifestsDirectory: directory });
    const client = interrupted(world.clientOf(nodePeer), api);
    const start = () => world.run(startKubelet(config, { ...world.platform, client, probes, openHostRuntime }));
    const kubelet = start();
    await until(() => textOf(proof), (text) => text === "one\n");

    api.isThere = true;
    await kubelet.ready;
    const first = await until(() => runningUid(world), (uid) => uid !== undefined);
    const mirror = await getPod(world, "web-worker-1");
    assert.equal(mirror.metadata?.annotations?.["kubernetes.io/config.source"], "file");
    assert.equal(mirror.metadata?.ownerReferences?.[0]?.kind, "Node");
    assert.equal(mirror.spec?.serviceAccountName, undefined);
    const said = await until(
      () => world.client.list<CoreV1Event & KubeObject>(events, { namespace: "default" }),
      ({ items }) => items.some(({ reason }) => reason === "InvalidStaticPod"),
    );
    const complaint = said.items.find(({ reason }) => reason === "InvalidStaticPod");
    assert.match(complaint?.message ?? "", /broken\.yaml: couldn't parse as pod\(yaml: line 2: /);

    await world.client.delete(pods, "web-worker-1", "default");
    const again = await until(
      () => getPod(world, "web-worker-1").catch(() => null),
      (pod) => pod !== null && pod.metadata?.uid !== mirror.metadata?.uid && condition(pod, "Ready") === "True",
    );
    assert.equal(
      again?.status?.containerStatuses?.[0]?.containerID,
      mirror.status?.containerStatuses?.[0]?.containerID,
    );
    assert.equal(await textOf(proof), "one\n", "the pod itself went on");

    await Deno.writeTextFile(`${directory}/web.yaml`, manifestOf("web", `echo two >>${proof}`));
    await until(() => runningUid(world), (uid) => uid !== undefined && uid !== first);
    assert.equal(await textOf(proof), "one\ntwo\n");

    const before = await getPod(world, "web-worker-1");
    await kubelet.stop();
    const next = start();
    await next.ready;
    await Deno.writeTextFile(`${directory}/other`, manifestOf("other", "true"));
    await until(() => getPod(world, "other-worker-1").catch(() => null), (pod) => pod?.status?.phase === "Running");
    const after = await getPod(world, "web-worker-1");
    assert.equal(after.metadata?.uid, before.metadata?.uid);
    assert.equal(await textOf(proof), "one\ntwo\n", "the next kubelet takes it over as it runs");

    for (const name of ["web.yaml", "other"]) await Deno.remove(`${directory}/${name}`);
    for (const name of ["web", "other"]) await untilGone(world, `${name}-worker-1`);
    await next.stop();
  }));
