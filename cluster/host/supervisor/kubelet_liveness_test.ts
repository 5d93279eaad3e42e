import assert from "node:assert/strict";
import { clusterPaths } from "../../directory/mod.ts";
import { confinedTest, FakeProcesses, ScratchHome } from "../../testing.ts";
import { noFaults } from "../faults/mod.ts";
import { createKubeletLiveness } from "./kubelet_liveness.ts";

confinedTest(
  "a silent kubelet is only slow if it has run throughout the silence, without a pause or a fault",
  async () => {
    using _processes = new FakeProcesses();
    const pids = {
      "kubelet-worker-1": 1,
      "kubelet-worker-2": 2,
      "kubelet-worker-3": 3,
      "kubelet-worker-4": 400,
      "kubelet-joined": 5,
      "hollow-nodes": 6,
    };
    const clocks = [{ component: "kubelet-worker-3", offsetMs: 1, drift: 0 }];
    using home = new ScratchHome({
      [clusterPaths.state]: JSON.stringify({
        components: Object.entries(pids).map(([name, pid]) => ({ name, pid, startTime: "1" })),
      }),
      [clusterPaths.faults]: JSON.stringify({
        ...noFaults,
        faults: [{ verb: "skew", owner: "user", targets: [], lines: [], clocks }],
      }),
      "run/kubelet-worker-2.paused": "2",
    });
    const isSlow = createKubeletLiveness(home.path);
    const names = ["worker-1", "worker-2", "worker-3", "worker-4", "joined", "hollow-7"];
    assert.deepEqual(names.filter((name) => isSlow(name, 59_999)), ["worker-1", "hollow-7"]);
    assert.equal(isSlow("worker-1", 60_000), false);
  },
);
