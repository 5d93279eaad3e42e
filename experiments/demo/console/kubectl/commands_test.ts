import assert from "node:assert/strict";
import { defaultCluster } from "../../../engine/experiment_file/read.ts";
import { virtualSubject } from "../../../engine/subjects/virtual.ts";
import { TestConsole } from "../testing.ts";

Deno.test("the console has one context, selects nodes by zone, and passes a grace period on", async () => {
  const { request } = await defaultCluster();
  await using subject = await virtualSubject({ ...request, workers: 2, zones: 2 }, [], 1, { isAbridged: true });
  using shell = new TestConsole(subject);
  const graceAfter = (seconds: number) =>
    `run p${seconds} --image=a -o name; sleep 3; kubectl delete pod p${seconds} --grace-period=${seconds} --wait=false; kubectl get pod p${seconds} -o jsonpath={..deletionGracePeriodSeconds}`;
  const answers: [string, RegExp][] = [
    ["config set-context other", /A second context is not available/],
    ["config set-context $(kubectl config current-context) --namespace=team", /modified/],
    ["config set-context --current; kubectl get pods", /in team namespace/],
    ["config set-context --current --namespace=; kubectl get pods", /in default namespace/],
    ["cordon zone=zone-b", /^node\/worker-2 cordoned$/],
    ["auth can-i get /healthz", /not available/],
    ["auth can-i bind roles", /not available/],
    ["get --help", /^list objects of any kind/],
    [graceAfter(0), /\n1$/],
    [graceAfter(5), /\n5$/],
  ];
  for (const [line, expected] of answers) {
    assert.match((await subject.drive(() => shell.run(`kubectl ${line}`))).text, expected);
  }
});
