/** Infers a cluster's version of Kubernetes, because versions differ in what they accept. */
import type { Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { resolveVersionSettings } from "../../../cluster/options/mod.ts";
import { ApiRules, defaultRules } from "../../input/api_rules.ts";
import { nameOf } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";

/** A dump does not have the apiserver's version, and no kubelet may be newer than that. */
export function newestKubeletOf(nodes: readonly Node[]): string | undefined {
  const { compare } = new Intl.Collator("en", { numeric: true });
  return nodes.flatMap(({ status }) =>
    /^v1\.\d+\.\d+(?:[-+][\w.+-]+)?$/.exec(status?.nodeInfo?.kubeletVersion ?? "") ?? []
  )
    .sort(compare).at(-1);
}

/** Returns the emulated version that is nearest to the newest kubelet's. @param report gets a sentence if they differ */
export function inferredVersionOf(
  nodes: readonly Node[],
  report: (sentence: string) => void = () => {},
): ReturnType<typeof resolveVersionSettings> | undefined {
  const kubelet = newestKubeletOf(nodes);
  if (kubelet === undefined) return undefined;
  const kubernetesVersion = kubelet.split(".", 2).join(".");
  return resolveVersionSettings(
    { kubernetesVersion },
    (line) => report(`The newest kubelet runs ${kubelet}. ${line}.`),
  );
}

/** Doubts the objects that were read by the default version's rules, and that the kubelets' version takes otherwise. */
export function versionRemarks(
  given: readonly KubeObject[],
  cluster: readonly KubeObject[],
  nodes: readonly Node[],
): Remark[] {
  const usual = defaultRules();
  const features = featuresOf(inferredVersionOf(nodes) ?? {});
  if (features.version === usual.features.version) return [];
  const rules = new ApiRules(features);

  function differenceIn(object: KubeObject): string | undefined {
    if (!rules.serves(object)) return "its kind is not served";
    try {
      const decoded = rules.decode(object);
      rules.validate(decoded.object);
      const dropped = [...decoded.unknownFields, ...rules.disabledPaths(decoded.object, usual)];
      return dropped.length > 0 ? `it loses ${dropped.join(", ")}` : undefined;
    } catch (error) {
      if (error instanceof ValueError) return error.message;
      throw error;
    }
  }

  const keyOf = (object: KubeObject) => `${object.apiVersion} ${nameOf(object)}`;
  const present = new Map(cluster.map((each) => [keyOf(each), each]));
  const mentions = given.filter((each) => usual.serves(each)).flatMap((each) => {
    const reason = differenceIn(each);
    const before = present.get(keyOf(each));
    // A control plane that has stored the same difference is newer than its kubelets, or has the gate enabled.
    return reason === undefined || before && differenceIn(before) === reason ? [] : { object: nameOf(each), reason };
  });
  return remarkOn("version-differs", mentions);
}
