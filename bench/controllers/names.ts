/** The step names are in their own module so that `--help` does not load the steps. */
export const controllerSteps = ["cron", "failover", "scale", "deployments", "namespace", "idle"] as const;
