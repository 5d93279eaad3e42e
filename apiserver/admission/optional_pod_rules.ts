/** Small plug-ins that upstream has off by default, and that each look at one part of a pod. */
import type { Pod, PodSpec } from "../../api/gen/types.ts";
import { quote } from "../../api/go_text.ts";
import { pods } from "../../api/resources.ts";
import { isExtendedResource } from "../../api/rules/resource_lists.ts";
import { forbidden } from "../../api/status.ts";
import { type AdmissionAttributes, type AdmissionPluginDefinition, displayName } from "./plugin.ts";

/** Returns the spec of the pod that is being created or updated, or undefined for any other write. */
export function podSpecOf({ info, subresource, object }: AdmissionAttributes): PodSpec | undefined {
  return info === pods && subresource === "" ? (object as Pod | null)?.spec : undefined;
}

function containersOf(spec: PodSpec | undefined) {
  return (["initContainers", "containers", "ephemeralContainers"] as const).flatMap((list) =>
    (spec?.[list] ?? []).map((container, i) => ({ container, path: `spec.${list}[${i}]` }))
  );
}

/** Returns the spec of a new pod or of one with new images. Other updates may not change a pull policy. */
function specWithNewImages(write: AdmissionAttributes): PodSpec | undefined {
  const spec = podSpecOf(write);
  const known = new Set(containersOf((write.old as Pod | null)?.spec).map(({ container }) => container.image));
  return write.old === null || containersOf(spec).some(({ container }) => !known.has(container.image))
    ? spec
    : undefined;
}

/** Pulls every image each time, so that a pod cannot use a private image that another has left on its node. */
export const alwaysPullImages: AdmissionPluginDefinition = {
  name: "AlwaysPullImages",
  takesPart: "when enabled",
  make: () => ({
    mutate(write) {
      const spec = specWithNewImages(write);
      for (const { container } of containersOf(spec)) container.imagePullPolicy = "Always";
      for (const { image } of spec?.volumes ?? []) if (image !== undefined) image.pullPolicy = "Always";
    },
    validate(write) {
      const spec = specWithNewImages(write);
      const [field, policy = ""] = [
        ...containersOf(spec).map(({ container, path }) => [`${path}.imagePullPolicy`, container.imagePullPolicy]),
        ...(spec?.volumes ?? []).flatMap(({ image }, i) =>
          image === undefined ? [] : [[`spec.volumes[${i}].image.pullPolicy`, image.pullPolicy]]
        ),
      ].find(([, policy]) => policy !== "Always") ?? [];
      if (field === undefined) return;
      throw forbidden(pods, write.name, `${field}: Unsupported value: ${quote(policy)}: supported values: "Always"`);
    },
  }),
};

/** Lets a pod that requests an extended resource onto the nodes that are tainted with that resource's name. */
export const extendedResourceToleration: AdmissionPluginDefinition = {
  name: "ExtendedResourceToleration",
  takesPart: "when enabled",
  make: () => ({
    mutate(write) {
      const spec = podSpecOf(write);
      if (spec === undefined) return;
      const requested = containersOf(spec).flatMap(({ container }) => Object.keys(container.resources?.requests ?? {}));
      for (const key of [...new Set(requested)].filter(isExtendedResource).sort()) {
        const isPresent = spec.tolerations?.some((each) =>
          each.key === key && each.operator === "Exists" && each.effect === "NoSchedule"
        );
        if (!isPresent) (spec.tolerations ??= []).push({ key, operator: "Exists", effect: "NoSchedule" });
      }
    },
  }),
};

export const limitAntiAffinityTopology: AdmissionPluginDefinition = {
  name: "LimitPodHardAntiAffinityTopology",
  takesPart: "when enabled",
  make: () => ({
    validate(write) {
      const allowed = "kubernetes.io/hostname";
      const terms = podSpecOf(write)?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
      const key = terms?.find(({ topologyKey }) => topologyKey !== allowed)?.topologyKey;
      if (key === undefined) return;
      const why =
        `affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey ${key} but only key ${allowed} is allowed`;
      throw forbidden(pods, displayName(write.object ?? {}), why);
    },
  }),
};
