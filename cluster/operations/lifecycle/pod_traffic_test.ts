import assert from "node:assert/strict";
import type { FirewallProblem } from "../../host/network/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { specOf } from "../../testing.ts";
import { joinedWorker, operationTest } from "../testing.ts";
import { requirePodTraffic } from "./pod_traffic.ts";
import { isLastingProblem } from "./wait_ready.ts";

operationTest(
  "blocked pod traffic fails a new cluster and warns an existing one, unless the userspace proxy avoids it",
  {},
  async ({ platform }) => {
    async function check(
      fields: Partial<ClusterSpec>,
      blocked: FirewallProblem["blocked"],
      isNew: boolean,
    ): Promise<string[]> {
      const kinds: string[] = [];
      await requirePodTraffic(specOf(fields), {
        firewall: Promise.resolve({ blocked, cause: "cause", cure: "cure" }),
        ready: Promise.resolve(),
        isNew,
        startedAt: 0,
        waitMs: 0,
        onProgress: (event) => kinds.push(isLastingProblem(event) ? "lasting" : event.kind),
      }, platform);
      return kinds;
    }
    await assert.rejects(check({ proxyMode: "nft" }, "forward", true), { hint: /^cure; with --proxy-mode userspace/ });
    await assert.rejects(check({ proxyMode: "nft", ...joinedWorker }, "forward", true), { hint: "cure" });
    await assert.rejects(check({ proxyMode: "userspace" }, "input", true), { hint: "cure" });
    assert.deepEqual(await check({ proxyMode: "userspace" }, "forward", true), ["log"]);
    assert.deepEqual(await check({ proxyMode: "nft" }, "forward", false), ["lasting"]);
  },
);
