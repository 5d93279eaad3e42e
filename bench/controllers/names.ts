/** Apart from the steps, so that `--help` loads none of them. */
export const controllerSteps = ["cron", "failover", "scale", "deployments", "namespace", "idle"] as const;
