/** The autoscaling.k8s.io/v1 custom resources (kubernetes/autoscaler), limited to what the recommender uses. */
import type { V2CrossVersionObjectReference } from "./gen/types.ts";
import type { KubeObject } from "./meta.ts";
import { defineResource, type ResourceInfo } from "./resources.ts";

const group = "autoscaling.k8s.io";

export const verticalAutoscalers: ResourceInfo = defineResource(
  group,
  "v1",
  "VerticalPodAutoscaler",
  "verticalpodautoscalers",
  { shortNames: ["vpa"], subresources: ["status"] },
);
export const usageCheckpoints: ResourceInfo = defineResource(
  group,
  "v1",
  "VerticalPodAutoscalerCheckpoint",
  "verticalpodautoscalercheckpoints",
  { shortNames: ["vpacheckpoint"] },
);

/** The add-on's ClusterRole. The recommender runs only while this role exists. */
export const recommenderRole = "system:sauropod:vpa-recommender";

export type Amounts = Record<string, string | number>;

export interface ContainerPolicy {
  /** `*` applies to all containers without a policy of their own. */
  containerName?: string;
  mode?: "Auto" | "Off";
  minAllowed?: Amounts;
  maxAllowed?: Amounts;
  controlledResources?: string[];
  controlledValues?: string;
}

export interface ContainerRecommendation {
  containerName: string;
  target: Amounts;
  lowerBound: Amounts;
  upperBound: Amounts;
  uncappedTarget: Amounts;
}

export interface VerticalAutoscaler extends KubeObject {
  spec?: {
    targetRef?: V2CrossVersionObjectReference;
    recommenders?: { name: string }[];
    updatePolicy?: { updateMode?: string; minReplicas?: number; evictionRequirements?: unknown[] };
    resourcePolicy?: { containerPolicies?: ContainerPolicy[] };
  };
  status?: {
    recommendation?: { containerRecommendations?: ContainerRecommendation[] };
    conditions?: { type: string; status: string; reason?: string; message?: string; lastTransitionTime?: string }[];
  };
}

export interface HistogramCheckpoint {
  referenceTimestamp?: string | null;
  /** Weights by bucket index, scaled so that the largest is 10,000. The schema does not validate them. */
  bucketWeights?: Record<string, unknown>;
  totalWeight?: number;
}

export interface UsageCheckpoint extends KubeObject {
  spec?: { vpaObjectName?: string; containerName?: string };
  status?: {
    version?: string;
    cpuHistogram?: HistogramCheckpoint;
    memoryHistogram?: HistogramCheckpoint;
    firstSampleStart?: string | null;
    lastSampleStart?: string | null;
    totalSamplesCount?: number;
  };
}
