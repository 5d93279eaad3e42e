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

Deno.test("toCriContainerConfig() adds the image's user to a lone group, and unmasks /proc only on request", () => {
  function convert(securityContext: object, imageUser = "") {
    const isolation = containerIsolation({}, { name: "c", securityContext }, { seccompDirectory: "", memoryBytes: 1 });
    const place = { owner: { cluster: "c" }, sandbox: sandboxConfig(), logPath: "", imageUser };
    const { linux } = toCriContainerConfig(containerConfig({ image: "i", longCommand: [] }, { isolation }), place);
    deepEqual(linux?.resources?.cpu_quota, -1);
    const it = linux?.security_context ?? {};
    return [
      it.run_as_user?.value ?? it.run_as_username,
      it.run_as_group?.value,
      it.masked_paths?.length === 0,
      it.no_new_privs,
    ];
  }
  deepEqual(convert({}), [undefined, undefined, false, false]);
  deepEqual(convert({ runAsUser: 1, privileged: true }), [1, undefined, true, false]);
  deepEqual(convert({ runAsGroup: 2, procMount: "Unmasked" }, "7"), [7, 2, true, false]);
  deepEqual(convert({ runAsGroup: 2, allowPrivilegeEscalation: false }, "web"), ["web", 2, false, true]);
});
