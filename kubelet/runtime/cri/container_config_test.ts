import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { containerIsolation } from "../../core/isolation.ts";
import { containerConfig, sandboxConfig } from "../contract.ts";
import { toCriContainerConfig } from "./container_config.ts";
import { signals } from "./messages.ts";

Deno.test("toCriContainerConfig() maps a stop signal's name to the CRI enum value, including real-time signals", () => {
  const numbers = ["SIGTERM", "SIGRTMIN+3", "SIGRTMAX-1"].map((stopSignal) => {
    const container = { name: "c", lifecycle: { stopSignal } };
    const node = { seccompDirectory: "", memoryBytes: 1 };
    const isolation = containerIsolation({ spec: { containers: [container] } }, container, node);
    const place = { owner: { cluster: "c", node: "n" }, sandbox: sandboxConfig(), logPath: "", imageUser: "" };
    return toCriContainerConfig(containerConfig({ image: "i", longCommand: [] }, { isolation }), place).stop_signal;
  });
  deepEqual(numbers, [signals.SIGTERM, signals.SIGRTMINPLUS3, signals.SIGRTMAXMINUS1]);
});
