import assert from "node:assert/strict";
import { doubtsOnEtcd } from "./etcd_version.ts";
import { withFlags } from "./flags.ts";
import { statusChangeOf } from "./program_log.ts";

Deno.test("statusChangeOf() reads roles and readiness from the lines that the programs log", () => {
  const ofEtcd = (message: string) => statusChangeOf("store", JSON.stringify({ level: "info", msg: message }));
  assert.deepEqual(ofEtcd("8e9e05c52164694d became leader at term 12"), { role: "leader", term: 12 });
  assert.deepEqual(ofEtcd("8e9e05c52164694d became pre-candidate at term 2"), { role: "no leader", term: 2 });
  assert.deepEqual(ofEtcd("ready to serve client requests"), { ready: true });
  assert.equal(ofEtcd("raft.node: 8e9e05c52164694d elected leader 91bc3c398fb3c146 at term 2"), null);
  const ofScheduler = (message: string) => statusChangeOf("scheduler", `I0110 leaderelection.go:257] ${message}`);
  assert.deepEqual(ofScheduler("attempting to acquire leader lease kube-system/a..."), {
    ready: true,
    role: "standby",
  });
  assert.deepEqual(ofScheduler('"Successfully acquired lease" lock="kube-system/a"'), { role: "leader" });
});

Deno.test("withFlags() replaces a default by all given flags of its name, and keeps the others", () => {
  assert.deepEqual(withFlags(["--a=1", "--ab=2", "--c"], ["--a=3", "--a=4", "--c=false"]), [
    "--ab=2",
    "--a=3",
    "--a=4",
    "--c=false",
  ]);
});

Deno.test("doubtsOnEtcd() doubts exactly the versions with which kube-apiserver lists from etcd", () => {
  const versions = ["3.3.27", "3.4.23", "3.4.31", "3.5.0", "3.5.9", "3.5.13", "3.6.0", "3.10.0"];
  assert.deepEqual(versions.filter((each) => doubtsOnEtcd(each).length > 0), ["3.3.27", "3.4.23", "3.5.0", "3.5.9"]);
});
