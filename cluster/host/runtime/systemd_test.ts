import assert from "node:assert/strict";
import { ifAccepted, type InScope, serviceOf } from "./systemd.ts";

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

Deno.test("ifAccepted() drops an option with which no scope can be created", async () => {
  const wrap: InScope = (command, options = []) => options.includes("--new") ? { program: "false", args: [] } : command;
  assert.deepEqual([await ifAccepted(wrap, "--old"), await ifAccepted(wrap, "--new")], [["--old"], []]);
});
