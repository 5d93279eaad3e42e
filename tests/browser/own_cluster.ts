import assert from "node:assert/strict";
import { kubectl, markup, type Stories } from "./visitor.ts";

/** These stories need controllers, a worker and three control planes of ours. */
export const ownCluster: Stories = {
  async "a Deployment is rolled back"(admin) {
    await admin.click("Rollouts", "link");
    await admin.click("Roll back");
    await admin.confirm("Roll back");
    await admin.find("row", /^3 .*current/).waitFor();
    assert.doesNotMatch(kubectl("get deployment web -o jsonpath={.spec.template.metadata}"), /restartedAt|hash/);
  },

  async "a log streams, as text"(admin) {
    const script = `echo '${markup}'; for i in $(seq 600); do echo "line $i."; sleep 1; done`;
    kubectl("run talker --image=sauropod.dev/host:1 --command -- sh -c", script);
    await admin.go("pods?namespace=default&name=talker&tab=logs");
    await admin.sees(markup);
    const lines = (await admin.find("log", "Logs").innerText()).split("\n").length;
    await admin.sees(`line ${lines}.`);
    await admin.audit();
  },

  async "a terminal runs a shell, and tells how it ended"(admin) {
    await admin.click("Terminal", "link");
    await admin.click("Connect");
    await admin.sees(/[#$]\s*$/, admin.page.locator(".xterm"));
    await admin.page.keyboard.type("echo sum=$((40+2))\n");
    await admin.sees("sum=42");
    await admin.page.keyboard.type("exit 7\n");
    await admin.sees(/exit code.* 7/);
  },

  async "the scheduler says why a pod is on its node, and why another is on none"(admin) {
    kubectl('run picky --image=sauropod.dev/pause:1 --overrides={"spec":{"nodeSelector":{"disk":"none"}}}');
    await admin.click("Why here?", "link");
    await admin.sees(/It (went to|is on) worker-1/);
    kubectl("wait --for=condition=PodScheduled=false pod/picky --timeout=90s");
    await admin.go("pods?namespace=default&name=picky&tab=why");
    await admin.find("row", /worker-1.*NodeAffinity/).waitFor();
  },

  async "the add-on's pod serves the same page, to those with a token"(admin) {
    kubectl("-n kube-system rollout status deployment/dashboard --timeout=120s");
    const address = kubectl("-n kube-system get pods -l k8s-app=dashboard -o jsonpath={.items[0].status.podIP}");
    assert.match(address, /^127\./);
    await using reader = await admin.stranger(`http://${address}:9090`);
    await reader.signIn(kubectl("create token reader"));
    await reader.click("ConfigMaps", "link");
    await reader.sees("notes");
    kubectl("create configmap later");
    await reader.sees("later");
  },

  async "the map leads to a node by keyboard, and follows it"(admin) {
    await admin.click("Live map", "link");
    kubectl("cordon worker-1");
    await admin.sees("1 cordoned");
    await admin.page.getByRole("application").press("Home");
    await admin.sees(/worker-1 · .* \d+ pods/);
    await admin.page.keyboard.press("Enter");
    await admin.find("link", "talker").waitFor();
    await admin.click("Uncordon");
    await admin.confirm("Uncordon");
    await admin.click("Live map", "link");
    await admin.sees("0 cordoned");
  },

  async "to see and to break the control plane are rights of their own"(admin) {
    await using reader = await admin.stranger();
    await reader.signIn(kubectl("create token reader"));
    await reader.sees('cannot list resource "components"');
    kubectl("create clusterrole onlooker --verb=list --resource=nodes");
    const rules = [{ apiGroups: ["sauropod.dev"], resources: ["components"], verbs: ["list"] }];
    kubectl("patch clusterrole onlooker -p", JSON.stringify({ rules }));
    kubectl("create clusterrolebinding onlooker --clusterrole=onlooker --serviceaccount=default:reader");
    await reader.click(/^store-0/);
    assert.ok(await reader.find("button", "Kill").isDisabled());
    assert.equal(await reader.tries("POST", "faults", { action: "kill", target: "store-0" }), 403);
  },

  async "the leader is killed by a click, with a timeline and a verdict"(admin) {
    await admin.click("Run");
    await admin.sees(/^fault store-\d/);
    await admin.sees(/^store-\d leads/);

    await admin.sees(/ 0 of [1-9][\d,]* writes lost/);
    // Whether the cluster deserves green is for the chaos tests to say; the page must tell what the judges found.
    const badge = await admin.find("region", "Failover").locator(".badge").innerText();
    await admin.click("Report");
    const report = await admin.page.getByRole("dialog").innerText();
    const verdict = /^Verdict: (green|red|inconclusive)\./m.exec(report)?.[1];
    assert.ok(verdict, report);
    assert.deepEqual([badge === "Linearizable", badge === "Failed"], [verdict === "green", verdict === "red"]);
    await admin.page.keyboard.press("Escape");
  },

  async "a store that has lost its quorum is shown, and healed"(admin) {
    for (const [member, verb, state] of [["store-0", "Isolate", "isolated"], ["store-1", "Pause", "paused"]] as const) {
      await admin.click(new RegExp(`^${member}`));
      await admin.confirm(verb);
      await admin.find("button", new RegExp(`^${member} ${state}`)).waitFor();
    }
    await admin.click("Heal all");
    await admin.sees(/^(\d+) of \1 ready/);
    await admin.find("button", /^store-\d leader/).waitFor();
  },

  async "the map is legible at three sizes, light and dark, and in Chinese"(admin) {
    for (const width of [390, 820, 1440]) {
      await admin.click("Dark or light");
      await admin.page.setViewportSize({ width, height: 900 });
      await admin.audit();
      await admin.page.setViewportSize({ width: 1440, height: 900 });
    }
    await admin.click("中文");
    await admin.find("heading", "控制平面").waitFor();
  },
};
