import assert from "node:assert/strict";
import { parse, parseDocument, stringify } from "yaml";
import { root, run, succeeded, type TestHome } from "../../e2e/harness.ts";
import { Background } from "../background.ts";

const examples = `${root}examples/prometheus`;

/** examples/prometheus in a real Prometheus. It leaves the cluster's store without a majority. */
export async function prometheusSteps(t: Deno.TestContext, test: TestHome): Promise<void> {
  await t.step("alerts fire at their thresholds and after their durations", () => checkThresholds(test.home));

  await using prometheus = await startPrometheus(test);
  async function query(expression: string): Promise<{ metric: Record<string, string> }[]> {
    const answer = await (await fetch(`http://127.0.0.1:9090/api/v1/query?query=${encodeURIComponent(expression)}`))
      .json();
    return answer.data?.result ?? assert.fail(answer.error);
  }
  const fire = (...names: string[]) =>
    prometheus.until(async () => {
      const firing = (await query('count by (alertname) (ALERTS{alertstate="firing"})')).map(({ metric }) =>
        metric.alertname
      );
      assert.deepEqual(firing.sort(), [...names, "DiskNearlyFull", "StoreNearlyFull"].sort());
      return true;
    });

  await t.step("every query of the Grafana dashboard finds series, with the label that its legend shows", async () => {
    const { panels } = JSON.parse(await Deno.readTextFile(`${examples}/grafana.json`));
    for (const { title, targets: [{ expr, legendFormat }] } of panels) {
      await prometheus.until(async () => {
        const [series] = await query(expr.replaceAll("$__rate_interval", "1m"));
        assert.ok(series && (legendFormat === undefined || legendFormat.slice(2, -2) in series.metric), title);
        return true;
      });
    }
  });

  await t.step("alerts fire for an unscheduled pod, a store member that is down, and a lost leader", async () => {
    await fire();
    await test.ok("run", "nowhere", "--image", "any", "--overrides", '{"spec":{"nodeSelector":{"no":"such"}}}');
    await test.clusterOk("chaos", "pause", "store-1");
    await fire("PodsPending", "StoreQuorumAtRisk", "ComponentDown");
    await test.clusterOk("chaos", "pause", "store-2");
    await prometheus.until(async () =>
      (await query('ALERTS{alertname="StoreHasNoLeader",alertstate="firing",component="store-0"}')).length > 0
    );
  });
}

/** As docs/metrics.md says, but in a hurry, and with every disk and quota counting as nearly full. */
async function startPrometheus(test: TestHome): Promise<Background> {
  await test.ok("apply", "-f", `${examples}/rbac.yaml`);
  const { metrics } = await test.status();
  const targets = (scheme: string) =>
    JSON.stringify(
      metrics.filter(({ url }) => url.startsWith(scheme)).map(({ url, component }) => ({
        targets: [new URL(url).host],
        labels: { component },
      })),
    );
  const config = parseDocument(await Deno.readTextFile(`${examples}/prometheus.yml`));
  for (const interval of ["scrape_interval", "evaluation_interval"]) config.setIn(["global", interval], "2s");
  const alerts = parse(await Deno.readTextFile(`${examples}/alerts.yml`), (key, value) => {
    if (key === "for") return "0s";
    return key === "expr" ? String(value).replace("> 0.9", "> 0") : value;
  });
  const files = {
    "prometheus.yml": String(config),
    "alerts.yml": stringify(alerts),
    "ca.crt": await Deno.readTextFile(`${test.home}/clusters/default/pki/ca.crt`),
    token: await test.ok("create", "token", "prometheus", "--namespace", "monitoring"),
    "secure.json": targets("https:"),
    "plain.json": targets("http:"),
  };
  const cwd = await Deno.makeTempDir({ dir: test.home });
  for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${cwd}/${name}`, text);
  return new Background([
    "prometheus",
    "--config.file=prometheus.yml",
    "--storage.tsdb.path=data",
    "--web.listen-address=127.0.0.1:9090",
  ], { cwd });
}

/** The rules as they are, on series that promtool makes up. */
async function checkThresholds(directory: string): Promise<void> {
  const members = (...up: number[]) => Object.fromEntries(up.map((value, n) => [`up{component="store-${n}"}`, value]));
  const cases: [series: Record<string, number>, firing: number][] = [
    [members(1), 0],
    [members(1, 1, 0), 1],
    [members(1, 1, 1, 0), 1],
    [members(1, 1, 1, 1, 0), 0],
    [members(1, 1, 1, 0, 0), 1],
    [{ node_filesystem_size_bytes: 100, node_filesystem_avail_bytes: 11 }, 0],
    [{ node_filesystem_size_bytes: 100, node_filesystem_avail_bytes: 9 }, 1],
    [{ etcd_server_quota_backend_bytes: 100, etcd_mvcc_db_total_size_in_bytes: 89 }, 0],
    [{ etcd_server_quota_backend_bytes: 100, etcd_mvcc_db_total_size_in_bytes: 91 }, 1],
    [{ 'scheduler_pending_pods{queue="gated"}': 3 }, 0],
  ];
  const expr = 'count(ALERTS{alertstate="firing"}) or vector(0)';
  const tests = cases.map(([given, firing]) => ({
    interval: "1m",
    input_series: Object.entries(given).map(([series, value]) => ({ series, values: `${value}+0x10` })),
    promql_expr_test: [["20s", 0], ["6m", firing]].map(([eval_time, value]) => ({
      expr,
      eval_time,
      exp_samples: [{ labels: "{}", value }],
    })),
  }));
  await Deno.writeTextFile(
    `${directory}/rules_test.json`,
    JSON.stringify({ rule_files: [`${examples}/alerts.yml`], tests }),
  );
  succeeded(await run("promtool", ["test", "rules", `${directory}/rules_test.json`]));
}
