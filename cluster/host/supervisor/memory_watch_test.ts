import { match, ok, strictEqual as equal } from "node:assert/strict";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";
import { requiredMemoryChecks } from "../../model/memory_growth.ts";
import { exportUnexplainedMemory, MemoryMonitor } from "./memory_watch.ts";

const name = "MemoryMonitor reports a process that holds 450 MB until the store's size explains them, also as a metric";

Deno.test(skipIf(Deno.build.os === "linux" ? null : "it reads /proc", name), async () => {
  await using cleanUp = new AsyncDisposableStack();
  const dataDirectory = cleanUp.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  await Deno.mkdir(`${dataDirectory}/run`);
  const program =
    "globalThis.kept = new Uint8Array(450e6).fill(1); console.log(); await Deno.stdin.read(new Uint8Array(1))";
  const child = cleanUp.use(
    new Deno.Command(Deno.execPath(), { args: ["eval", "--no-config", program], stdin: "piped", stdout: "piped" })
      .spawn(),
  );
  cleanUp.defer(() => child.stdin.close());
  for await (const _ of child.stdout) break;

  const lines: string[] = [];
  const platform = createDenoPlatform({ component: "supervisor", logSink: (line) => lines.push(line) });
  let dataBytes = 1e6;
  const handler = () => new Response(`etcd_mvcc_db_total_size_in_use_in_bytes ${dataBytes}\n`);
  const member = await platform.network.http.serve({ address: "tcp:127.0.0.1:0", handler });
  cleanUp.defer(() => member.close());
  const watch = new MemoryMonitor({ dataDirectory, storeMetricsUrls: () => [member.url] }, platform);
  exportUnexplainedMemory(platform.metrics, dataDirectory);
  const check = () => watch.check([{ name: "apiserver-0", kind: "apiserver", pid: child.pid }]);
  const metric = () =>
    Number(/unexplained_memory_bytes{component="apiserver-0"} (\d+)/.exec(platform.metrics.text())?.[1]);

  for (let i = 1; i < requiredMemoryChecks; i++) await check();
  equal(metric(), 0);
  for (let i = 0; i < 2; i++) await check();
  ok((watch.growthOf(child.pid)?.bytes ?? 0) > 450e6);
  ok(metric() > 30e6);
  equal(lines.length, 1);
  match(lines.join(), /"component":"apiserver-0","msg":"component holds more memory than its data explains"/);
  dataBytes = 100e6;
  await check();
  equal(watch.growthOf(child.pid), undefined);
  equal(metric(), 0);
});
