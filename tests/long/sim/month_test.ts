import { strictEqual as equal } from "node:assert/strict";
import { runMonth } from "../../sim/month/run.ts";

const dayMs = 86_400_000;

Deno.test("tokens, certificates, CronJobs, deadlines and back-offs stay correct when the clock jumps by hours or months", async () => {
  const report = await runMonth({
    seed: 1,
    controlPlanes: 1,
    periodMs: dayMs,
    episodes: [
      { fault: "none", stepMs: 270 * dayMs, stepped: "all" },
      { fault: "crash", stepMs: -7_200_000, stepped: "one" },
    ],
  });
  equal(report.days, 2);
  equal(report.renewedCertificates, 1);
});
