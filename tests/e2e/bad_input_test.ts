import assert from "node:assert/strict";
import { TestHome } from "./harness.ts";

Deno.test("cluster: bad input gets a one-sentence error and the right exit code, and creates nothing", async (t) => {
  await using test = await TestHome.make();
  const nothingMade = () => {
    const entries = [...Deno.readDirSync(test.home)].map((entry) => entry.name);
    const clusters = entries.includes("clusters") ? [...Deno.readDirSync(`${test.home}/clusters`)] : [];
    assert.deepEqual(clusters.filter((entry) => entry.isDirectory).map((entry) => entry.name), []);
    assert.ok(!entries.includes("kubeconfig"), "no kubeconfig was written");
  };
  const cases: { title: string; args: string[]; code: number; says: RegExp; env?: Record<string, string> }[] = [
    { title: "unknown flag", args: ["up", "--wrokers", "3"], code: 2, says: /unknown option '--wrokers'.*--workers/s },
    { title: "unknown verb", args: ["upp"], code: 2, says: /unknown command 'upp'/ },
    { title: "flag without its value", args: ["up", "--workers"], code: 2, says: /argument missing/ },
    { title: "not a number", args: ["up", "--workers", "three"], code: 2, says: /Not a whole number/ },
    {
      title: "too many workers",
      args: ["up", "--workers", "5000"],
      code: 2,
      says: /--workers.*Too many: the limit is 224/,
    },
    { title: "even members", args: ["up", "--control-planes", "2"], code: 2, says: /even number of members/ },
    { title: "an unknown controller", args: ["up", "--controllers", "*,-deploymnet"], code: 2, says: /deployment/ },
    {
      title: "unknown runtime",
      args: ["up", "--runtime", "docker"],
      code: 2,
      says: /Allowed choices are auto, process, hollow, container, cri/,
    },
    {
      title: "a container runtime that is not there",
      args: ["up", "--runtime", "cri", "--cri-socket", "/nowhere.sock"],
      code: 1,
      says:
        /No container runtime listens at \/nowhere.sock|Containers cannot be isolated|Only root can set up pod networks/,
    },
    { title: "bad name", args: ["up", "--name", "../x"], code: 2, says: /Invalid cluster name/ },
    { title: "bad duration", args: ["up", "--wait", "soon"], code: 2, says: /Not a duration/ },
    {
      title: "bad quota",
      args: ["up", "--quota-backend-bytes", "8 gigs"],
      code: 2,
      says: /Invalid --quota-backend-bytes/,
    },
    {
      title: "bad compaction",
      args: ["up", "--auto-compaction-mode", "revision", "--auto-compaction-retention", "1h"],
      code: 2,
      says: /Invalid --auto-compaction-retention "1h": must be a number of revisions/,
    },
    {
      title: "bad check time",
      args: ["up", "--corrupt-check-time", "soon"],
      code: 2,
      says: /Invalid --corrupt-check-time/,
    },
    {
      title: "an address that other machines cannot reach",
      args: ["up", "--listen", "127.0.0.1"],
      code: 2,
      says: /Invalid --listen 127.0.0.1/,
    },
    {
      title: "a token that is none",
      args: ["join", "192.168.1.1:6443", "--token", "x", "--discovery-token-ca-cert-hash", "sha256:0"],
      code: 2,
      says: /Invalid token "x": it is like abcdef.0123456789abcdef/,
    },
    {
      title: "no configuration there",
      args: ["up", "-f", "/nowhere.yaml"],
      code: 2,
      says: /Cannot read \/nowhere\.yaml: No such file/,
    },
    {
      title: "a wrong variable",
      args: ["up"],
      code: 2,
      says: /Invalid SAUROPOD_PORT "0x50": Not a whole number: write 80/,
      env: { SAUROPOD_PORT: "0x50" },
    },
    { title: "status of nothing", args: ["status"], code: 3, says: /No cluster named "default"/ },
    { title: "start of nothing", args: ["start"], code: 3, says: /No cluster named "default"/ },
    { title: "kubectl of nothing", args: ["kubectl", "--", "get", "nodes"], code: 3, says: /No cluster named/ },
    { title: "chaos of nothing", args: ["chaos", "kill", "store"], code: 3, says: /No cluster named/ },
    {
      title: "data directory not writable",
      args: ["up"],
      code: 1,
      says: /Cannot write to the data directory \/proc\/sauropod/,
      env: { SAUROPOD_HOME: "/proc/sauropod" },
    },
  ];
  for (const { title, args, code, says, env } of cases) {
    await t.step(title, async () => {
      const ran = await test.cluster(args, env === undefined ? {} : { env });
      assert.match(ran.stderr, says);
      assert.equal(ran.code, code, ran.stderr);
      assert.doesNotMatch(ran.stderr, /\n\s+at /, "no stack trace");
      nothingMade();
    });
  }
  await t.step("up on a port in use fails with exit code 1 and creates nothing", async () => {
    using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const { port } = listener.addr as Deno.NetAddr; // a TCP listener's address
    const ran = await test.cluster(["up", "--port", String(port)]);
    assert.match(ran.stderr, new RegExp(`Cannot listen on 127.0.0.1:${port}: it is in use`));
    assert.equal(ran.code, 1);
    nothingMade();
  });
  await t.step("down succeeds when no cluster exists", async () => {
    assert.equal((await test.cluster(["down"])).code, 0);
  });
});
