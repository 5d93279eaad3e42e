import assert from "node:assert/strict";
import { flagsToEnvVariables } from "./advice.ts";

Deno.test("error hints of the kind-compatible CLI name SAUROPOD_* environment variables instead of flags that it lacks", () => {
  assert.equal(
    flagsToEnvVariables("--isolate-nodes needs --runtime container; --pod-cidr and --wait 5s; run doctor --fix"),
    "SAUROPOD_ISOLATE_NODES=true needs SAUROPOD_RUNTIME=container; SAUROPOD_POD_CIDR and --wait 5s; run doctor --fix",
  );
});
