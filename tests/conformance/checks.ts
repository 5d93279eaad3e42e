import { apiChecks } from "./checks/api_operations.ts";
import { chunkChecks } from "./checks/chunks.ts";
import { containerAccessChecks } from "./checks/container_access.ts";
import { containerConfigChecks } from "./checks/container_config.ts";
import { containerLifecycleChecks } from "./checks/container_lifecycle.ts";
import { containerNetworkChecks } from "./checks/container_network.ts";
import { containerPortChecks } from "./checks/container_ports.ts";
import { containerResizeChecks } from "./checks/container_resize.ts";
import { controlledChecks, eventChecks } from "./checks/controlled.ts";
import { customResourceChecks } from "./checks/custom_resources.ts";
import { garbageChecks } from "./checks/garbage.ts";
import { kubectlChecks } from "./checks/kubectl.ts";
import { namespaceChecks } from "./checks/namespaces.ts";
import { policyChecks } from "./checks/policies.ts";
import { quotaChecks } from "./checks/quotas.ts";
import { rolloutChecks } from "./checks/rollouts.ts";
import { timedWebhookChecks, webhookChecks } from "./checks/webhooks.ts";
import { workloadChecks } from "./checks/workloads.ts";
import { cronJobChecks } from "./checks/cron_jobs.ts";
import { issuerChecks } from "./checks/issuer.ts";
import { kubectlWorkloadChecks } from "./checks/kubectl_workloads.ts";
import { podCertificateChecks } from "./checks/pod_certificates.ts";
import { trustBundleChecks } from "./checks/trust_bundles.ts";
import { podChecks } from "./checks/pods.ts";
import { schedulingChecks } from "./checks/scheduling.ts";
import { workloadOperationChecks } from "./checks/workload_operations.ts";
import type { Check } from "./helpers.ts";

/** These checks need a live cluster with two simulated nodes. */
export const nodeChecks: Readonly<Record<string, Check>> = {
  ...issuerChecks,
  ...kubectlWorkloadChecks,
  ...podChecks,
  ...rolloutChecks,
  ...schedulingChecks,
  ...workloadOperationChecks,
};

/** These checks need real containers. */
export const containerChecks: Readonly<Record<string, Check>> = {
  ...containerAccessChecks,
  ...containerConfigChecks,
  ...containerLifecycleChecks,
  ...containerNetworkChecks,
  ...containerPortChecks,
  ...containerResizeChecks,
  ...podCertificateChecks,
  ...trustBundleChecks,
};

/** The checks, by the names that `behaviours.ts` refers to. */
export const checks: Readonly<Record<string, Check>> = {
  ...apiChecks,
  ...chunkChecks,
  ...controlledChecks,
  ...customResourceChecks,
  ...eventChecks,
  ...garbageChecks,
  ...kubectlChecks,
  ...namespaceChecks,
  ...policyChecks,
  ...quotaChecks,
  ...cronJobChecks,
  ...nodeChecks,
  ...containerChecks,
  ...timedWebhookChecks,
  ...webhookChecks,
  ...workloadChecks,
};
