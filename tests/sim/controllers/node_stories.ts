/** Stories that have the cluster to themselves: its nodes are a cloud's machines, and the real scheduler places its pods. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import * as r from "../../../api/resources.ts";
import { images, podsOf, serves, workload } from "./objects.ts";
import type { Stage, Story } from "./stage.ts";

export const nodeStories: Readonly<Record<string, Story>> = { elastic, outage };

function sized(app: string, replicas: number, cpu: string, more: object = {}) {
  const { selector, template } = workload(app);
  const spec = { containers: [{ name: "c", image: "v1", resources: { requests: { cpu } } }], ...more };
  return { spec: { replicas, selector, template: { ...template, spec } } };
}

function guardNodes({ truth, insist }: Stage): void {
  truth.on(r.nodes, () => {
    const ranges = truth.list<Node>(r.nodes).flatMap(({ spec }) => spec?.podCIDR ?? []);
    insist(new Set(ranges).size === ranges.length, "no range of pod addresses is given twice");
  });
}

async function elastic(stage: Stage): Promise<void> {
  const { truth, machines, make, change, reach, end, insist } = stage;
  const serving = (app: string) => podsOf(truth, app).filter(serves).length;
  guardNodes(stage);
  truth.on(r.nodes, () => insist(machines.running.size <= 4, "no machine is made for pods that have one coming"));
  machines.beforeRemoval = (name) => {
    insist(machines.running.size > 2, "the pool keeps its minimum");
    insist(truth.list<Pod>(r.pods).every(({ spec }) => spec?.nodeName !== name), "no machine is removed under a pod");
  };
  await make(r.replicaSets, "huge", sized("huge", 1, "2"));
  await make(r.replicaSets, "big", sized("big", 4, "700m"));
  await reach("big pods", () => serving("big"), 4);
  await make(r.podDisruptionBudgets, "small", { spec: { minAvailable: 3, selector: workload("small").selector } });
  await make(r.replicaSets, "small", sized("small", 4, "200m"));
  await reach("small pods", () => serving("small"), 4);
  truth.on(r.pods, () => insist(serving("small") >= 3, "nodes are emptied within disruption budgets"));
  await change(r.replicaSets, "big", { spec: { replicas: 0 } });
  await end("machines and pods", () => [machines.running.size, serving("small")], [2, 4]);
  const isSettled = ({ spec }: Node) =>
    !spec?.taints?.length && spec?.podCIDR !== undefined && spec.providerID !== undefined;
  await end("nodes", () => truth.list<Node>(r.nodes).map(isSettled), [true, true]);
}

async function outage(stage: Stage): Promise<void> {
  const { truth, machines, make, change, reach, end, insist } = stage;
  guardNodes(stage);
  await make(
    r.statefulSets,
    "db",
    sized("db", 2, "600m", {
      tolerations: [{
        key: "node.kubernetes.io/unreachable",
        operator: "Exists",
        effect: "NoExecute",
        tolerationSeconds: 5,
      }],
    }),
  );
  await reach("pods", () => images(truth, "db"), "v1 v1");
  const first = () => truth.get<Pod>(r.pods, "default/db-0");
  const lost = first()?.spec?.nodeName ?? "";
  const isDeclared = () =>
    truth.get<Node>(r.nodes, lost)?.spec?.taints?.some(({ key }) => key.endsWith("out-of-service"));
  truth.on<Pod>(r.pods, (_, pod) => {
    if (pod === undefined) insist(isDeclared() === true, "a pod that may still run keeps its name");
    else insist(!pod.metadata?.deletionTimestamp || pod.spec?.nodeName === lost, "only a lost node's pods are evicted");
  });
  machines.cutOff.add(lost);
  await reach("eviction", () => first()?.metadata?.deletionTimestamp !== undefined, true);
  await change(r.nodes, lost, {
    spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] },
  });
  await end("pods", () => images(truth, "db"), "v1 v1");
  machines.running.delete(lost);
  await end("the Node and the machines", () => [truth.get(r.nodes, lost), machines.running.size], [undefined, 2]);
}
