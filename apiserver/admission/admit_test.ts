import { deepStrictEqual as deepEqual, rejects } from "node:assert/strict";
import { pods } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import { anonymous } from "../authn/user.ts";
import { createAdmissionChain } from "./admit.ts";
import type { AdmissionAttributes, AdmissionDeps, AdmissionPluginDefinition } from "./plugin.ts";

const write: AdmissionAttributes = {
  operation: "CREATE",
  info: pods,
  subresource: "",
  namespace: "default",
  name: "p",
  object: { metadata: { name: "p" } },
  old: null,
};
const context = { user: anonymous, dryRun: false, warnings: [] };
// None of the plug-ins here needs anything.
const needs = {} as AdmissionDeps;

Deno.test("admit() runs every mutating admission plug-in, and review() every validating one", async () => {
  const said: string[] = [];
  const plugin = (name: string): AdmissionPluginDefinition => ({
    name,
    takesPart: "always",
    make: () => ({
      mutate: async () => void said.push(`${name} changes`),
      validate: () => void said.push(`${name} judges`),
    }),
  });
  const admission = createAdmissionChain(["a", "b", "c"].map(plugin), needs);
  await admission.admit(write, context);
  deepEqual(said.splice(0), ["a changes", "b changes", "c changes"]);
  await admission.review(write, context);
  deepEqual(said, ["a judges", "b judges", "c judges"]);
});

Deno.test("admit() stops at the first plug-in that denies the request", async () => {
  const refuse = () => {
    throw forbidden(pods, "p", "no");
  };
  const never = () => {
    throw new Error("asked after a refusal");
  };
  const plugins = [refuse, never].map((mutate): AdmissionPluginDefinition => ({
    name: mutate.name,
    takesPart: "always",
    make: () => ({ mutate }),
  }));
  await rejects(createAdmissionChain(plugins, needs).admit(write, context), /no/);
});
