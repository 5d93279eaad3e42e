import assert from "node:assert/strict";
import { csiMetadataKeys } from "../../api/csi.ts";
import type { CSIDriver } from "../../api/gen/types.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import type { Informer } from "../../client/mod.ts";
import type { CsiConnection } from "../../platform/csi/mod.ts";
import { Drivers } from "./drivers.ts";

const at = (socket: string) => ({ metadata: { annotations: { [csiMetadataKeys.controllerSocket]: socket } } });
const objects: Record<string, object> = { direct: at("unix:///csi.sock"), relative: at("csi.sock"), sidecar: {} };
const informer = { get: (name: string) => objects[name], subscribe: () => {} } as unknown as Informer<CSIDriver>;
const broken: CsiConnection = { call: () => Promise.reject(new Error("down")), close: () => {} };

Deno.test("a driver is served only if it is the local one, or names a socket and the process can connect", () => {
  const served = (drivers: Drivers) =>
    [localProvisioner, "direct", "sidecar", "absent", undefined].filter((name) => drivers.serves(name));
  assert.deepEqual(served(new Drivers(informer, broken, undefined)), [localProvisioner]);
  assert.deepEqual(served(new Drivers(informer, undefined, () => broken)), ["direct"]);
});

Deno.test("a relative socket is refused, and a connection that fails is closed and opened again", async () => {
  const log: string[] = [];
  const drivers = new Drivers(informer, undefined, (socket) => {
    log.push(socket);
    return { ...broken, close: () => void log.push("closed") };
  });
  await assert.rejects(drivers.open("relative"), /must be an absolute path/);
  await assert.rejects(drivers.open("direct"), /down/);
  await assert.rejects(drivers.open("direct"), /down/);
  assert.deepEqual(log, ["/csi.sock", "closed", "/csi.sock", "closed"]);
});
