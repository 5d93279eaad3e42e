import assert from "node:assert/strict";
import { ifAccepted, type InScope, serviceOf } from "./systemd.ts";

Deno.test("serviceOf() returns the systemd service of a cgroup path, and null for a scope or the user manager", () => {
  const system = { cgroup: "/system.slice/ci.service", unit: "ci.service", isUsers: false };
  assert.deepEqual(serviceOf("/system.slice/ci.service"), system);
  assert.deepEqual(serviceOf("/system.slice/ci.service/.control"), system);
  const manager = "/user.slice/user-1000.slice/user@1000.service";
  assert.equal(serviceOf(`${manager}/app.slice/dev.service`)?.isUsers, true);
  for (const path of ["", "/", manager, `${manager}/app.slice/vte-spawn-1.scope`, "/user.slice/session-3.scope"]) {
    assert.equal(serviceOf(path), null, path);
  }
});

Deno.test("ifAccepted() drops a systemd-run option if a trial scope fails to start with it", async () => {
  const wrap: InScope = (command, options = []) => options.includes("--new") ? { program: "false", args: [] } : command;
  assert.deepEqual([await ifAccepted(wrap, "--old"), await ifAccepted(wrap, "--new")], [["--old"], []]);
});
