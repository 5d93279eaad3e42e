/** Labels nodes that only simulate pods. Workloads that must really run avoid these nodes. */
export const hollowNodeLabel = "sauropod.dev/hollow";
