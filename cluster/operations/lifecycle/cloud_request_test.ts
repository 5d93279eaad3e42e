import assert from "node:assert/strict";
import { readCloudRequest } from "./cloud_request.ts";

Deno.test("readCloudRequest() enables the cloud provider only on request, and names a flag that cannot be honoured", () => {
  assert.equal(readCloudRequest({ workers: 3 }), undefined);
  assert.deepEqual(readCloudRequest({ workers: 1, maxWorkers: 2 }), { name: "sauropod", workers: { min: 1, max: 2 } });
  const refused = [
    [{ cloud: "My Cloud" }, /Invalid --cloud "My Cloud"/],
    [{ maxWorkers: 225 }, /from 1 to 224/],
    [{ minWorkers: 4, maxWorkers: 3 }, /Invalid --min-workers 4/],
    [{ maxWorkers: 2 }, /Invalid --workers 3: the autoscaler keeps 1 to 2/],
    [{ maxWorkers: 3, allInOne: true }, /--all-in-one/],
  ] as const;
  for (const [request, message] of refused) assert.throws(() => readCloudRequest({ workers: 3, ...request }), message);
});
