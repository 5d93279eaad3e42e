import assert from "node:assert/strict";
import { specOf } from "../../testing.ts";
import { describeAlarms } from "./store_alarms.ts";

Deno.test("each kind of alarm names its members, and has a cure for the kind of store", () => {
  const alarms = [{ kind: "NoSpace", memberId: "store-0" }, { kind: "NoSpace", memberId: "" }] as const;
  const [full, ...others] = describeAlarms(specOf(), alarms, {
    databaseBytes: 3 * 1024 ** 2,
    quotaBytes: 2 * 1024 ** 2,
  });
  assert.match(full?.cause ?? "", /store-0, an unknown member.*holds 3.0 MiB, and its quota is 2.0 MiB/);
  assert.deepEqual(others, []);
  const external = specOf({ store: { endpoints: [], tls: false, clientCertificate: false } });
  assert.deepEqual(
    describeAlarms(external, [...alarms, { kind: "Corrupt", memberId: "x" }]).map(({ cure }) =>
      cure.includes("etcdctl")
    ),
    [true, true],
  );
});
