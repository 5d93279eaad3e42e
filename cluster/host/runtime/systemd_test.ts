import assert from "node:assert/strict";
import { serviceOf } from "./systemd.ts";

Deno.test("serviceOf() finds the service of a cgroup, and takes neither a scope nor a user's manager for one", () => {
  const system = { cgroup: "/system.slice/ci.service", unit: "ci.service", isUsers: false };
  assert.deepEqual(serviceOf("/system.slice/ci.service"), system);
  assert.deepEqual(serviceOf("/system.slice/ci.service/.control"), system);
  const manager = "/user.slice/user-1000.slice/user@1000.service";
  assert.equal(serviceOf(`${manager}/app.slice/dev.service`)?.isUsers, true);
  for (const path of ["", "/", manager, `${manager}/app.slice/vte-spawn-1.scope`, "/user.slice/session-3.scope"]) {
    assert.equal(serviceOf(path), null, path);
  }
});
