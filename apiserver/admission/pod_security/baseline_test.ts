import assert from "node:assert/strict";
import type { Container, PodSpec } from "../../../api/gen/types.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import { detailText, violations } from "./evaluate.ts";

const features = featuresOf({ kubernetesVersion: "1.36" });
const withContainer = (more: Partial<Container>) => ({ containers: [{ name: "good" }, { name: "c", ...more }] });

function problems(spec: Partial<PodSpec>, minor = 36, annotations = {}): string {
  return detailText(
    violations(
      { level: "baseline", minor },
      { metadata: { annotations }, spec: { containers: [], ...spec } },
      features,
    ),
  );
}

Deno.test("the baseline level says whether the pod or a container has a forbidden security setting", () => {
  const cases = [
    [{ appArmorProfile: { type: "Unconfined" } }, 'must not set AppArmor profile type to "Unconfined"'],
    [{ seLinuxOptions: { type: "spc_t" } }, 'set forbidden securityContext.seLinuxOptions: type "spc_t"'],
    [{ seLinuxOptions: { user: "u" } }, "set forbidden securityContext.seLinuxOptions: user may not be set"],
    [{ seLinuxOptions: { role: "r" } }, "set forbidden securityContext.seLinuxOptions: role may not be set"],
    [{ seccompProfile: { type: "Unconfined" } }, 'must not set securityContext.seccompProfile.type to "Unconfined"'],
    [{ windowsOptions: { hostProcess: true } }, "must not set securityContext.windowsOptions.hostProcess=true"],
  ] as const;
  for (const [securityContext, text] of cases) {
    assert.equal(problems({ securityContext }).split("(")[1], `pod ${text})`);
    assert.equal(problems(withContainer({ securityContext })).split("(")[1], `container "c" ${text})`);
  }
  for (const type of ["RuntimeDefault", "Localhost"]) {
    assert.equal(problems({ securityContext: { appArmorProfile: { type }, seccompProfile: { type } } }), "");
  }
});

Deno.test("the baseline level reads AppArmor annotations, and seccomp annotations before v1.19", () => {
  const appArmor = "container.apparmor.security.beta.kubernetes.io/c";
  const seccomp = "seccomp.security.alpha.kubernetes.io/pod";
  for (const value of ["runtime/default", "localhost/a"]) {
    assert.equal(problems({}, 18, { [appArmor]: value, [seccomp]: value, other: "a" }), "");
  }
  assert.match(problems({}, 18, { [appArmor]: "unconfined" }), /\(annotation must not set/);
  assert.match(problems({}, 18, { [seccomp]: "unconfined" }), /forbidden annotation/);
  assert.equal(problems({}, 19, { [seccomp]: "unconfined" }), "");
});

Deno.test("a baseline rule changes exactly at its policy version", () => {
  const cases: [Partial<PodSpec>, allowedAt: number, refusedAt: number, RegExp][] = [
    [{ securityContext: { seLinuxOptions: { type: "container_engine_t" } } }, 31, 30, /seLinuxOptions/],
    [{ securityContext: { sysctls: [{ name: "net.ipv4.tcp_rmem", value: "1" }] } }, 32, 31, /sysctls/],
    [withContainer({ startupProbe: { tcpSocket: { host: "a", port: 1 } } }), 33, 34, /"c" uses .* host "a"/],
    [{ ...withContainer({ securityContext: { procMount: "Unmasked" } }), hostUsers: false }, 35, 34, /to "Unmasked"/],
  ];
  for (const [spec, allowedAt, refusedAt, expected] of cases) {
    assert.equal(problems(spec, allowedAt), "");
    assert.match(problems(spec, refusedAt), expected);
  }
});
