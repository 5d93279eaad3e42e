import assert from "node:assert/strict";
import { ingress } from "../../addons/ingress/testing.ts";
import { sauropodFormat } from "../../cluster/compat/config/own_format.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { selfSigned } from "../../platform/deno/mod.ts";
import type { KeyPair } from "../../platform/mod.ts";
import { run, TestHome } from "../e2e/harness.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

/** The add-ons ingress and metrics in containers, as kubectl and curl see them. */

const gatewayApi = "gateway.networking.k8s.io/v1";

function object(apiVersion: string, kind: string, name: string, fields: object): object {
  return { apiVersion, kind, metadata: { name }, ...fields };
}

function secret(name: string, { cert, key }: KeyPair): object {
  return object("v1", "Secret", name, { type: "kubernetes.io/tls", stringData: { "tls.crt": cert, "tls.key": key } });
}

function secured(name: string): object {
  const host = `${name}.test`;
  return ingress(name, { host, service: "hello", port: 8080, spec: { tls: [{ hosts: [host], secretName: name }] } });
}

function route(name: string, value: string, service: string, type = "PathPrefix"): object {
  const rules = [{ matches: [{ path: { type, value } }], backendRefs: [{ name: service, port: 8080 }] }];
  return object(gatewayApi, "HTTPRoute", name, { spec: { parentRefs: [{ name: "hello" }], rules } });
}

/** The echo image begins its answers with its greeting, which makes it an exporter. */
const pods = `
apiVersion: v1
kind: Pod
metadata: { name: exporter, annotations: { prometheus.io/scrape: "true", prometheus.io/port: "8080" } }
spec:
  nodeName: worker-1
  containers: [{ name: c, image: "sauropod.dev/echo:1", env: [{ name: GREETING, value: queue_length 7 }] }]
---
apiVersion: v1
kind: Pod
metadata: { name: simulated, annotations: { sauropod.dev/usage-cpu: 250m, sauropod.dev/usage-memory: 1Gi } }
spec: { nodeName: hollow-1, containers: [{ name: c, image: any }] }
`;

async function curl(...args: string[]): Promise<string> {
  const { stdout, stderr } = await run("curl", ["--silent", "--show-error", "--include", "--noproxy", "*", ...args]);
  return stdout + stderr;
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["curl"],
    "the ingress and metrics add-ons can be enabled on a running cluster, work, and are removed when disabled",
    async (t) => {
      await using test = await TestHome.make();
      async function cluster(line: string): Promise<string> {
        const ran = await test.cluster(line.split(" "), { timeoutMs: 150_000 });
        assert.equal(ran.code, 0, ran.stderr);
        return ran.stdout.trim();
      }
      const apply = (...items: object[]) => test.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      async function shows(ask: string | (() => Promise<string>), ...wanted: RegExp[]): Promise<string> {
        let text = "";
        await test.until(String(wanted), async () => {
          text = typeof ask === "string" ? (await test.kubectl(ask.split(" "))).stdout : await ask();
          return wanted.every((each) => each.test(text));
        }).catch((error) => assert.fail(`${error}\n${text}`));
        return text;
      }

      const small = "--all-in-one --control-planes 1 --workers 1 --hollow-nodes 1 --timers upstream";
      const ports = [{ hostPort: 8081, nodePort: 80, loadBalancer: true }];
      const file = `${test.home}/cluster.json`;
      await Deno.writeTextFile(file, JSON.stringify({ ...sauropodFormat, ports }));
      await cluster(`up -f ${file} ${small} --runtime container --addons none,metrics --wait 120s`);
      await cluster("addons enable ingress --wait 120s");
      await test.ok("cordon", "hollow-1");
      await test.ok("apply", "-f", "examples/hello.yaml", "-f", "examples/ingress.yaml");
      await test.apply(pods);
      const address = await shows("get ingress hello -o jsonpath={.status.loadBalancer.ingress[0].ip}", /\d/);
      const gateway = await shows("get gateway hello -o jsonpath={.status.addresses[0].value}", /\d/);

      await t.step("the example answers at the addresses that kubectl and cluster open show", async () => {
        await shows("get gateway", /NAME +CLASS +ADDRESS +PROGRAMMED +AGE\nhello +sauropod +[\d.]+ +True/);
        await shows(() => curl(`${address}/hello/world`), /^GET \/hello\/world /m);
        await shows(() => curl("--http2-prior-knowledge", `${gateway}/hello/world`), /^HTTP\/2 200/, /^GET \/world /m);
        assert.equal(await cluster("open ingress -n kube-system --port 443 --url"), `https://${address}/`);
        assert.match((await test.cluster(["open", "helo"])).stderr, /No Service "helo".*it has: hello/s);
      });

      await t.step("a port that is mapped to LoadBalancer Services leads to the Ingress", async () => {
        await shows(() => curl("127.0.0.1:8081/hello/world"), /^GET \/hello\/world /m);
      });

      await t.step("a rolling update under load fails no request, not even non-idempotent ones", async () => {
        await shows("get deployment hello", /3\/3/);
        const old = await test.podFields("app=hello", ".metadata.name");
        const outcomes = new Set<string>();
        let isDone = false;
        Deno.env.set("NO_PROXY", `${address},${gateway}`);
        const load = [address, address, gateway, gateway].map(async (host) => {
          for (; !isDone; await new Promise((resolve) => setTimeout(resolve, 5))) {
            const asked = fetch(`http://${host}/hello`, { method: "POST", body: "order" }).then((answer) =>
              answer.text()
            );
            outcomes.add(await asked.then((text) => /^pod: (.*)/m.exec(text)?.[1] ?? text, String));
          }
        });
        try {
          await test.until("each old pod has answered", async () => old.every((name) => outcomes.has(name)));
          await test.ok("rollout", "restart", "deployment/hello");
          await shows("get pods", new RegExp(`^NAME(?!.*(${old.join("|")}))`, "s"));
        } finally {
          isDone = true;
          await Promise.all(load);
        }
        assert.deepEqual([...outcomes].sort(), [...old, ...await test.podFields("app=hello", ".metadata.name")].sort());
      });

      const first = await selfSigned("shop.test", 1);
      const second = await selfSigned("shop.test", 1);
      await t.step("a certificate is replaced while the controller runs", async () => {
        const trusted = `${test.home}/trusted.crt`;
        const resolve = [80, 443].flatMap((port) => ["--resolve", `shop.test:${port}:${address}`]);
        for (const pair of [first, second]) {
          await Deno.writeTextFile(trusted, pair.cert);
          await apply(secret("shop", pair), secured("shop"));
          await shows(
            () => curl(...resolve, "--cacert", trusted, "-L", "shop.test"),
            /^HTTP\/1.1 308/,
            /^HTTP\/2 200/m,
          );
        }
      });

      await t.step("an invalid route is reported in Events and conditions, and other routes still work", async () => {
        const listeners = [{
          name: "https",
          protocol: "HTTPS",
          port: 443,
          tls: { certificateRefs: [{ name: "mixed" }] },
        }];
        await apply(
          secret("mixed", { cert: first.cert, key: second.key }),
          secret("garbage", { cert: "a", key: "b" }),
          secret("other", first),
          ...["absent", "mixed", "garbage", "other"].map(secured),
          ingress("class", { spec: { ingressClassName: "nginx" } }),
          ingress("missing", { path: "/missing" }),
          ingress("twin", { path: "/hello" }),
          object(gatewayApi, "Gateway", "class", { spec: { gatewayClassName: "istio", listeners } }),
          object(gatewayApi, "Gateway", "mixed", { spec: { gatewayClassName: "sauropod", listeners } }),
          route("missing", "/missing", "missing"),
          route("twin", "/hello", "hello"),
          route("slow", "/(a+)+b", "hello", "RegularExpression"),
          route("back", "/(a+)\\1", "hello", "RegularExpression"),
        );
        await shows(
          "get events --field-selector type=Warning",
          /InvalidCertificateRef +ingress\/absent .*not found/,
          /InvalidCertificateRef +ingress\/mixed .*does not match/,
          /InvalidCertificateRef +ingress\/garbage .*cannot be read/,
          /InvalidCertificateRef +ingress\/other .*valid for shop.test, not other.test/,
          /IngressClassNotFound +ingress\/class .*there are: sauropod/,
          /BackendNotFound +ingress\/missing/,
          /Conflicted +ingress\/twin .*Ingress default\/hello/,
          /GatewayClassNotFound +gateway\/class/,
          /Conflicted +httproute\/twin .*HTTPRoute default\/hello/,
          /UnsupportedValue +httproute\/back .*linear time/,
        );
        await shows(
          "get gateways,httproutes -o custom-columns=NAME:.metadata.name,REASONS:.status..reason",
          /class +Pending,Pending/,
          /mixed .*InvalidCertificateRef/,
          /missing +Accepted,BackendNotFound/,
        );
        assert.match(
          await curl(`${address}/missing`, `${gateway}/missing`, `${gateway}/${"a".repeat(999)}`),
          /^503 .*^500 .*^404 /ms,
        );
        assert.match(await curl(`${address}/hello/a`, `${gateway}/hello/b`), /^GET \/hello\/a .*^GET \/b /ms);
        await assert.rejects(apply(route("relative", "hello", "hello")), /must be an absolute path/);
      });

      await t.step("kubectl top, history and a pod's own metrics are served only to authorized users", async () => {
        await shows("top nodes", /worker-1 +\d+m +\d+% +[1-9]\d*Mi/, /hollow-1 +250m/);
        await shows("top pods", /exporter +\d+m +[1-9]\d*Mi/, /simulated +250m +1024Mi/);
        await shows(
          "get --raw /apis/metrics.k8s.io/v1beta1/namespaces/default/pods/exporter/history",
          /"memory":"[1-9]/,
        );
        await shows(
          "get --raw /apis/custom.metrics.k8s.io/v1beta2/namespaces/default/pods/*/queue_length",
          /"value":"7"/,
        );
        const pod = await shows("get pods -A -l k8s-app=metrics-server -o jsonpath={.items[0].status.podIP}", /^10\./);
        const forged = ["-H", "X-Remote-User: admin", "-H", "X-Remote-Group: system:masters"];
        assert.match(
          await curl("-k", ...forged, `https://${pod}:4443/apis/metrics.k8s.io/v1beta1/nodes`),
          /^HTTP\S+ 401/,
        );
      });

      await t.step(
        "disabling an add-on deletes its objects and the Gateways' Services, not the user's",
        async () => {
          await cluster("addons disable ingress");
          assert.match(await cluster("addons list"), /ingress +disabled.*\nmetrics +ready/);
          await shows("get services -n kube-system -o name", /^service\/metrics-server\n$/);
          await test.ok("get", "httproute/hello", "ingress/hello");
        },
      );
    },
  );
});
