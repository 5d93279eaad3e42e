/** A label of nodes whose pods are only simulated. Whatever has to run for real keeps away from them. */
export const hollowNodeLabel = "sauropod.dev/hollow";
