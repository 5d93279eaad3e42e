import { deepStrictEqual as equal, match } from "node:assert/strict";
import { ModelConsole, pod, script } from "../../../images/testing.ts";

function shopTest(name: string, story: (shell: ModelConsole) => Promise<void>, isAbridged = true): void {
  Deno.test(name, () =>
    ModelConsole.with(isAbridged, async (shell) => {
      await shell.ok(
        "kubectl create deployment shop --image=nginx && kubectl expose deployment shop --port=81 --target-port=80",
      );
      await shell.ok("kubectl wait deployment/shop --for=condition=Available");
      await shell.ok("POD=$(kubectl get pods --template '{{range .items}}{{.metadata.name}}{{end}}')");
      await story(shell);
    }));
}

/** Returns the output of a command that runs during `work`, and is then ended by Ctrl-C. */
async function during(shell: ModelConsole, line: string, work: () => Promise<unknown>): Promise<string> {
  const cancel = new AbortController();
  const running = shell.run(line, cancel.signal);
  await shell.wait(1);
  await work().finally(() => cancel.abort());
  return (await running).text;
}

shopTest("logs prints the present or the previous instance, follows it, and says why there is none", async (shell) => {
  await shell.ok("kubectl run count --image=busybox -- sh -c 'echo one; sleep 9; echo two; exit 1'");
  await shell.ok("kubectl run absent --image=nginx:absent; kubectl wait pod/count --for=condition=Ready");
  match(await shell.text("kubectl logs count -p"), /previous terminated container "count" in pod "count" not found/);
  equal(await shell.ok("kubectl logs count -f"), "one\ntwo");
  await shell.ok("kubectl wait pod/count --for=jsonpath='{.status.containerStatuses[0].restartCount}'=1");
  equal(await shell.ok("kubectl logs -l run=count -p --tail=1 --prefix"), "[pod/count/count] two");
  match(await shell.text("kubectl logs absent"), /is waiting to start: .*pull/);
});

shopTest("exec passes input and the exit code on, and opens a shell", async (shell) => {
  equal(await shell.ok("echo in | kubectl exec -i deploy/shop -- cat"), "in");
  equal(await shell.run("kubectl exec $POD -- sh -c 'exit 3'"), {
    code: 3,
    text: "command terminated with exit code 3",
  });
  await shell.ok("kubectl exec -ti $POD -- bash");
  match(await shell.ok("echo $HOSTNAME"), /^shop-/);
  await shell.ok("exit");
  equal(shell.terminal.prompt, "$");
});

shopTest("run --rm deletes its pod after a command, a shell and Ctrl-C", async (shell) => {
  const run = "kubectl run test --image=busybox --rm -it --restart=Never";
  match(await shell.ok(`${run} -- wget -qO- shop:81`), /nginx.*\npod "test" deleted$/s);
  equal(await shell.run(`${run} -- sh -c 'exit 4'`), {
    code: 4,
    text: 'pod "test" deleted\npod default/test terminated (Error)',
  });
  await shell.ok(`${run} -- sh`);
  equal(await shell.ok("hostname"), "test");
  equal(await shell.ok("exit"), 'pod "test" deleted');
  await during(shell, `${run} -- sleep 1000`, () => shell.wait(5));
  await shell.ok("kubectl wait pod/test --for=delete --timeout=40s");
});

for (const isAbridged of [true, false]) {
  shopTest(`proxy, port-forward and get -w run until Ctrl-C (abridged: ${isAbridged})`, async (shell) => {
    const api = "curl -s localhost:8001/api/v1/namespaces/default";
    await during(shell, "kubectl proxy", async () => {
      match(await shell.ok("curl -s localhost:8001/version"), /\n {2}"gitVersion": /);
      match(await shell.ok(`${api}/pods/$POD:80/proxy/`), /nginx/);
      match(await shell.ok(`${api}/services/shop:81/proxy/`), /nginx/);
      match(await shell.ok(`${api}/pods/$POD:81/proxy/`), /connection refused/);
      match(await shell.text("kubectl proxy"), /address already in use/);
    });
    equal((await shell.run(api)).code, 7);
    await during(
      shell,
      "kubectl port-forward svc/shop 8080:81",
      async () => match(await shell.ok("curl -s localhost:8080"), /nginx/),
    );
    match(
      await during(shell, "kubectl port-forward $POD 81", () => shell.run("curl localhost:81; sleep 1")),
      /lost connection to pod$/,
    );
    const rows = await during(
      shell,
      "kubectl get deploy -w",
      () => shell.ok("kubectl scale deploy/shop --replicas=2; sleep 9"),
    );
    match(rows, /^NAME .*\nshop +1\/1 .*(\nshop +1\/2 .*)+\nshop +2\/2 .*$/);
  }, isAbridged);

  shopTest(
    `roles decide what another user may do, and explain lists fields (abridged: ${isAbridged})`,
    async (shell) => {
      equal(await shell.run("kubectl auth can-i list pods --as=reader"), { code: 1, text: "no" });
      await shell.ok(
        "kubectl create role r --verb=list --resource=po && kubectl create rolebinding r --role=r --user=reader",
      );
      match(
        await shell.ok("sleep 1; kubectl auth can-i list pods --as=reader && kubectl get pods --as=reader"),
        /^yes\nNAME/,
      );
      match(await shell.text("kubectl get secrets --as=reader"), /\(Forbidden\)/);
      match(await shell.ok("kubectl explain po.spec"), /\n {2}containers\t<\[\]Container> -required-\n/);
    },
    isAbridged,
  );
}

shopTest("exec reports a container that is not modelled as no error of the runtime", async (shell) => {
  await shell.ok("kubectl run db --image=postgres; sleep 5");
  equal(await shell.text("kubectl exec db -- id"), "error: The container db is not modelled.");
  match(await shell.text("kubectl exec $POD -- /tmp"), /^error: Internal error occurred: /);
});

shopTest("each command that writes a pod template warns of what is not modelled", async (shell) => {
  for (
    const line of [
      "run a --image=postgres",
      "create job b --image=postgres",
      "create cronjob c --image=postgres --schedule=@daily",
      "run d --image=postgres --dry-run=client -o yaml | kubectl apply -f -",
      "set image deploy/shop nginx=postgres",
      "patch deploy/shop -p 'spec: {template: {spec: {containers: [{name: nginx, image: mysql}]}}}'",
      "rollout undo deploy/shop",
    ]
  ) match(await shell.ok(`sleep 1; kubectl ${line} >/dev/null`), /^Warning: .*not modelled/, line);
});

shopTest("the commands that show a pod's state name the mark that it got while running", async (shell) => {
  await shell.ok("kubectl create deployment odd --image=busybox -- sh -c 'name=top; $name'; sleep 5");
  for (
    const line of ["get pods", "get deploy", "describe rs", "rollout status deploy/odd", "wait deploy/odd --for=create"]
  ) {
    match(await shell.ok(`kubectl ${line} >/dev/null`), /^Warning: pod\/odd-.*not modelled.*$/, line);
  }
  equal(await shell.ok("kubectl get deploy shop >/dev/null; kubectl get pods -o json >/dev/null"), "");
  match(await shell.ok("kubectl describe pod $POD"), /-\n +Normal +Scheduled /);
});

shopTest("cp copies a file's bytes in both directions, and refuses a directory", async (shell) => {
  await shell.ok("echo /wDp | base64 -d > raw; kubectl cp raw $POD:/tmp");
  equal(
    await shell.ok("kubectl cp default/$POD:/tmp/raw back; base64 back"),
    "tar: Removing leading `/' from member names\n/wDp",
  );
  match(await shell.text("kubectl cp $POD:/tmp back"), /not modelled/);
  equal(await shell.ok("kubectl create cm raw --from-file=back -o jsonpath={.binaryData.back}"), "/wDp");
});

shopTest("pasted lines go on in the shell of a new pod and at the prompt of redis-cli", async (shell) => {
  await shell.ok("kubectl run db --image=redis");
  match(
    await shell.ok("kubectl run test --image=busybox --rm -it --restart=Never --\nhostname\nexit"),
    /\ntest\npod "test" deleted$/,
  );
  equal(await shell.ok("kubectl exec -it db -- redis-cli\nSET a 1\nGET a\nexit\necho back"), 'OK\n"1"\nback');
});

Deno.test("logs -c selects a container or an init container, and refuses any other name", () =>
  ModelConsole.with(true, async (shell) => {
    const printing = (name: string) => [{ ...script(`echo from ${name}`), name }];
    await shell.apply(
      pod("two", {}, { initContainers: printing("init"), containers: printing("app"), restartPolicy: "Never" }),
    );
    await shell.wait(15);
    for (const name of ["init", "app"]) equal(await shell.ok(`kubectl logs two -c ${name}`), `from ${name}`);
    match(await shell.text("kubectl logs two -c absent"), /container absent is not valid for pod two/);
  }));

Deno.test("output that reaches a pipe after exec has returned is not dropped silently", () =>
  ModelConsole.with(true, async (shell) => {
    await shell.apply(pod("box", script("sleep 999")));
    await shell.wait(15);
    match(
      await shell.text("kubectl exec box -- sh -c '(sleep 1; echo late) &' | cat; sleep 2"),
      /outlives.*not modelled/,
    );
  }));
