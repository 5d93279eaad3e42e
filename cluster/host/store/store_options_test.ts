import assert from "node:assert/strict";
import { CliError } from "../../system/errors.ts";
import { memberOptions, parseStoreFlags, type StoreFlags } from "./store_options.ts";

const hourMs = 3_600_000;

Deno.test("parseStoreFlags() reads etcd's flags with etcd's meaning", () => {
  const cases: [StoreFlags, ReturnType<typeof parseStoreFlags>][] = [
    [{}, {}],
    [{ autoCompactionRetention: "1" }, { compaction: { mode: "periodic", keepMs: hourMs } }],
    [{ autoCompactionRetention: "1h30m" }, { compaction: { mode: "periodic", keepMs: 1.5 * hourMs } }],
    [{ autoCompactionMode: "periodic", autoCompactionRetention: ".5h" }, {
      compaction: { mode: "periodic", keepMs: hourMs / 2 },
    }],
    [{ autoCompactionMode: "revision", autoCompactionRetention: "1000" }, {
      compaction: { mode: "revision", keepRevisions: 1_000 },
    }],
    [{ autoCompactionRetention: "0" }, { compaction: { mode: "off" } }],
    [{ autoCompactionRetention: "0s" }, { compaction: { mode: "off" } }],
    [{ autoCompactionMode: "revision", autoCompactionRetention: "0" }, { compaction: { mode: "off" } }],
    [{ quotaBackendBytes: "8589934592" }, { quotaBytes: 8 * 1024 ** 3 }],
    [{ quotaBackendBytes: "0" }, {}],
    [{ quotaBackendBytes: "-1" }, { quotaBytes: null }],
    [{ corruptCheckTime: "10m" }, { corruptCheckMs: 600_000 }],
    [{ corruptCheckTime: "1.5s" }, { corruptCheckMs: 1_500 }],
    [{ quotaBackendBytes: "1,5 GiB" }, { quotaBytes: 1_610_612_736 }],
    [{ corruptCheckTime: "0" }, { corruptCheckMs: 0 }],
  ];
  for (const [request, options] of cases) assert.deepEqual(parseStoreFlags(request), options, JSON.stringify(request));
});

Deno.test("parseStoreFlags() rejects values that etcd rejects and obvious mistakes, naming the flag", () => {
  const cases: [StoreFlags, RegExp][] = [
    [{ autoCompactionMode: "hourly", autoCompactionRetention: "1" }, /Invalid --auto-compaction-mode "hourly"/],
    [{ autoCompactionMode: "periodic" }, /--auto-compaction-mode needs --auto-compaction-retention/],
    [{ autoCompactionRetention: "soon" }, /Invalid --auto-compaction-retention "soon": Not a duration/],
    [{ autoCompactionRetention: "-1" }, /Invalid --auto-compaction-retention "-1"/],
    [{ autoCompactionRetention: "" }, /Invalid --auto-compaction-retention ""/],
    [{ autoCompactionRetention: "1ms" }, /at least 1s/],
    [{ autoCompactionRetention: "1h30" }, /Not a duration/],
    [{ autoCompactionRetention: "9007199254740991" }, /Invalid --auto-compaction-retention/],
    [{ autoCompactionMode: "revision", autoCompactionRetention: "1h" }, /must be a number of revisions/],
    [{ quotaBackendBytes: "8 gigs" }, /Invalid --quota-backend-bytes "8 gigs": Not a size/],
    [{ quotaBackendBytes: "1e9" }, /Invalid --quota-backend-bytes/],
    [{ quotaBackendBytes: "99999999999999999999" }, /Invalid --quota-backend-bytes/],
    [{ corruptCheckTime: "10" }, /Invalid --corrupt-check-time "10": Without a unit: write 10s or 10m/],
    [{ corruptCheckTime: "-5m" }, /Invalid --corrupt-check-time/],
    [{ corruptCheckTime: "1ns" }, /at least 1s/],
  ];
  for (const [request, says] of cases) {
    assert.throws(() => parseStoreFlags(request), (error) => error instanceof CliError && says.test(error.message));
  }
});

Deno.test("memberOptions() preserves an unlimited store quota when the cluster spec is saved to JSON and read back", () => {
  const kept = JSON.parse(JSON.stringify(parseStoreFlags({ quotaBackendBytes: "-1", corruptCheckTime: "0" })));
  assert.deepEqual(memberOptions(kept), { quotaBytes: Infinity, hashCheckIntervalMs: 0 });
  assert.deepEqual(memberOptions({}), {});
});
