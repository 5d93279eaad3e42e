import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { hostLabel } from "../../objects/shapes.ts";
import { applicationOf } from "../input/application.ts";
import { app, disk, fixture, type Objects, probed, service, withDisk } from "../testing.ts";
import { type Behaviour, behaviourOf, clusterOfCopies, copyOf, type Hit, lostNode, webhookCopyOf } from "./copies.ts";

const down = { isDown: true, isServed: false, returns: true };
const dip = { isDown: false, isServed: true, returns: true };

async function behaviour(hit: Hit, ...objects: Objects): Promise<Behaviour> {
  return behaviourOf((await fixture(objects)).workload, hit);
}

Deno.test("behaviourOf() ignores what decides no time", async () => {
  const slow = app({
    name: "b",
    cpu: 2,
    container: { image: "b", readinessProbe: { httpGet: { port: 1 }, periodSeconds: 60 } },
  });
  assert.deepEqual(await behaviour(dip, slow), await behaviour(dip, app(probed)));
  assert.notDeepEqual(await behaviour(down, slow), await behaviour(down, app(probed)));
});

Deno.test("behaviourOf() keeps hooks, times, tolerations and the routing of Services", async () => {
  const annotations = { "sauropod.dev/start-time": "9s" };
  const pod = {
    terminationGracePeriodSeconds: 8,
    tolerations: [{ operator: "Exists", effect: "NoExecute", tolerationSeconds: 20 }],
  };
  const routing = { type: "LoadBalancer", externalTrafficPolicy: "Local", publishNotReadyAddresses: true };
  const web = app({ annotations, pod, container: { lifecycle: { preStop: { sleep: { seconds: 7 } } } } });
  const container = {
    ports: [{ containerPort: 8_000 }, { containerPort: 8_001 }],
    lifecycle: { preStop: { exec: { command: ["sleep", "7"] } } },
  };
  assert.partialDeepStrictEqual(await behaviour(dip, web, service(routing), service({ clusterIP: "None" }, "peers")), {
    replicas: 2,
    annotations,
    spec: { ...pod, containers: [container] },
    services: [routing, { clusterIP: "None", ports: [{ port: 8_001 }] }],
  });
  assert.deepEqual((await behaviour({ ...down, returns: false }, app())).spec.nodeSelector, { [hostLabel]: lostNode });
  assert.equal((await behaviour(down, app())).spec.nodeSelector, undefined);
});

Deno.test("copyOf() makes a workload that has the behaviour it was made from", async () => {
  for (const kind of ["Deployment", "StatefulSet"]) {
    const web = await fixture([app({ ...withDisk, ...probed, kind }), disk(), service()]);
    const original = behaviourOf(web.workload, down);
    assert.partialDeepStrictEqual(original, {
      kind,
      replicas: 1,
      hasDisk: true,
      spec: { tolerations: [{ tolerationSeconds: 300 }] },
    });
    const { workloads } = applicationOf(clusterOfCopies(web.input, copyOf(original, "copy")).objects);
    assert.deepEqual(workloads.map((each) => behaviourOf(each, down)), [original]);
  }
});

Deno.test("webhookCopyOf() keeps the labels that a webhook selects by, without those of Pod Security", async () => {
  const metadata = { name: "default", labels: { team: "a", "pod-security.kubernetes.io/enforce": "restricted" } };
  const web = await fixture([app(), objectOf("v1", "Namespace", "", { metadata })]);
  const [namespace, , copy] = webhookCopyOf(web.workload, web.input);
  assert.deepEqual(Object.keys(metadata.labels).map((key) => namespace?.metadata?.labels?.[key]), ["a", undefined]);
  assert.partialDeepStrictEqual(copy, { spec: { template: { metadata: { labels: { app: "web" } } } } });
});

Deno.test("behaviourOf() keeps sidecars and startup probes, and no other init container or plain load balancer", async () => {
  const initContainers = [{ name: "setup", image: "a" }, {
    name: "proxy",
    image: "a",
    restartPolicy: "Always",
    startupProbe: { tcpSocket: { port: 1 }, periodSeconds: 3 },
  }];
  const { spec, services } = await behaviour(down, app({ pod: { initContainers } }), service({ type: "LoadBalancer" }));
  assert.deepEqual(
    spec.initContainers?.map(({ restartPolicy, startupProbe }) => [restartPolicy, startupProbe?.periodSeconds]),
    [["Always", 3]],
  );
  assert.deepEqual(services, [{ ports: [{ port: 8_000 }] }]);
});

Deno.test("a copy mounts a disk only if its workload has one, and two pods of a Deployment share none", async () => {
  const plain = await behaviour(down, app());
  const cases: [Partial<Behaviour>, boolean][] = [
    [{}, false],
    [{ kind: "StatefulSet" }, false],
    [{ hasDisk: true }, true],
    [{ hasDisk: true, replicas: 2 }, false],
    [{ hasDisk: true, kind: "StatefulSet" }, true],
  ];
  for (const [changes, expected] of cases) {
    assert.equal(JSON.stringify(copyOf({ ...plain, ...changes }, "a")).includes("volumeMounts"), expected);
  }
});
