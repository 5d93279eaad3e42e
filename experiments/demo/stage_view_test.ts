import { deepStrictEqual as equal } from "node:assert/strict";
import type { V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { deployments, nodes, pods } from "../../api/resources.ts";
import { requestErrors } from "../engine/recording/rows.ts";
import { readiness, ScriptedCluster } from "../engine/run/testing.ts";
import { nodesAndPodsOf, serviceViewOf, workloadViews } from "./stage_view.ts";

Deno.test("a workload shows the load of its own autoscaler, while that gets metrics", async () => {
  using cluster = await ScriptedCluster.start();
  await cluster.put(deployments, "web", {});
  function loadsWith(key: string, ...conditions: [type: string, status: string, reason?: string][]) {
    const [namespace = "", kind = "", name = ""] = key.split("/");
    const target = { type: "Utilization", averageUtilization: 50 };
    const autoscaler: V2HorizontalPodAutoscaler = {
      metadata: { namespace },
      spec: {
        maxReplicas: 4,
        scaleTargetRef: { kind, name },
        metrics: [{ type: "Resource", resource: { name: "cpu", target } }],
      },
      status: {
        desiredReplicas: 1,
        conditions: conditions.map(([type, status, reason = ""]) => ({ type, status, reason })),
        currentMetrics: [{ type: "Resource", resource: { name: "cpu", current: { averageUtilization: 70 } } }],
      },
    };
    return workloadViews(cluster.view, [autoscaler]).flatMap(({ load, limitedTo }) => [load?.current, limitedTo]);
  }
  const own = "default/Deployment/web";
  equal(loadsWith(own, ["ScalingActive", "True"], ["ScalingLimited", "True", "TooManyReplicas"]), ["cpu 70%", 4]);
  equal(loadsWith(own, ["ScalingActive", "False"], ["AbleToScale", "True"]), ["cpu ?%", undefined]);
  for (const other of ["other/Deployment/web", "default/StatefulSet/web", "default/Deployment/other"]) {
    equal(loadsWith(other), [undefined, undefined]);
  }
});

Deno.test("the stage shows a node's internal address, and counts no CPU for a pod that has ended", async () => {
  using cluster = await ScriptedCluster.start();
  const addresses = [{ type: "Hostname", address: "n" }, { type: "InternalIP", address: "10.0.0.1" }];
  await cluster.put(nodes, "n", { spec: { unschedulable: true }, status: { addresses } });
  const spec = { containers: [{ name: "c", resources: { requests: { cpu: "2" } } }] };
  const containerStatuses = [1, 2].map((restartCount) => ({ name: "c", restartCount }));
  for (const phase of ["Running", "Succeeded"]) {
    await cluster.put(pods, phase, { spec, status: { phase, containerStatuses } });
  }
  const stage = nodesAndPodsOf(cluster.view, () => 0);
  equal(stage.nodes.map(({ ip, isCordoned }) => [ip, isCordoned]), [["10.0.0.1", true]]);
  equal(stage.pods.map(({ cpuMillis, restarts }) => [cpuMillis, restarts]).sort(), [[0, 3], [2_000, 3]]);
});

Deno.test("a Service's problem is the first thing that explains its failing requests", async () => {
  using cluster = await ScriptedCluster.start();
  function problemOf(error: string = requestErrors.noEndpoints): string | undefined {
    const { problem } = serviceViewOf(cluster.view, { namespace: "default", name: "web" }, error);
    return problem && [problem.sentence, ...problem.values].join(" ");
  }
  equal([problemOf(""), problemOf()], [undefined, "serviceIsAbsent"]);
  await cluster.putService("web", { ports: [{ port: 80, protocol: "TCP", targetPort: "http" }] });
  equal([requestErrors.timeout, requestErrors.starting, "status 503", requestErrors.noEndpoints].map(problemOf), [
    "timesOut",
    "portRefuses http",
    "answersWith 503",
    "failsWith no endpoints",
  ]);
  const ports = [{ port: 53, protocol: "UDP" }, { port: 80, protocol: "TCP", targetPort: "http" }];
  await cluster.putService("web", { ports, selector: { app: "web" } });
  equal([problemOf(requestErrors.refused), problemOf()], ["failsWith connection refused", "selectsNothing app=web"]);
  for (const name of ["a", "b"]) await cluster.put(pods, name, { metadata: { labels: { app: "web" } } });
  equal(problemOf(), "noneIsReady");
  await cluster.put(pods, "a", readiness(true));
  equal(problemOf(), "lacksPort http");
  await cluster.put(pods, "a", { spec: { containers: [{ name: "c", ports: [{ name: "http", containerPort: 80 }] }] } });
  equal(problemOf(), undefined);
});
